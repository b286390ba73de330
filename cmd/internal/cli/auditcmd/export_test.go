package auditcmd

type WhatIfAnswer = whatIfAnswer

var AskDigests = askDigests
