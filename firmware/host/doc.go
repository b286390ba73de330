// Package host runs emulated pins on the local machine, for tests and demonstrations. The firmware runs as a native process or under QEMU.
//
// [Start] launches a [Pin]. The pin's [Folder] is a directory of sockets for its phone connection, sensors and display. Other processes can
// use these sockets too. [Air] simulates the radio between pins, and [Air.Tap] makes two pins tap. firmware/hal implements the firmware's
// end of each socket.
package host
