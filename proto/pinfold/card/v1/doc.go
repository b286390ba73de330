// Package cardv1 contains the protobuf messages for the data that wearers share. [Card] holds a wearer's contact details, [Shown] is the
// part of a card that another person may see, and [Design] describes a wearer's enamel pin. The code is generated from the .proto files in
// this directory.
package cardv1
