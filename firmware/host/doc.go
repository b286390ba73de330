// Package host runs emulated pins on the local machine, for tests and demonstrations. The firmware runs as a native process or under QEMU.
//
// [Start] launches a [Pin]. Its [Folder] gives access to the pin's phone link, sensors and display, also from another process. [Air]
// simulates the radio between pins, and [Air.Tap] makes two pins tap. The firmware's side of each link is in firmware/hal.
package host
