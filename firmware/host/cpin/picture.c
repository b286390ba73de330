//go:build firmware && cgo

#include "../../core/picture.c"
