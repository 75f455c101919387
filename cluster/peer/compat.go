package peer

// MethodQuestions is the former name of MethodReads.
//
// Deprecated: Use MethodReads.
const MethodQuestions = MethodReads

// MethodFormation is the former name of MethodBootstrap.
//
// Deprecated: Use MethodBootstrap.
const MethodFormation = MethodBootstrap
