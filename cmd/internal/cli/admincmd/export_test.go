package admincmd

type FoundReport = foundReport

type RulesReport = rulesReport

type StatusReport = statusReport

var Absent = absent

var ReplacePin = replacePin
