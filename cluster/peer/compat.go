package peer

// MethodQuestions is the former name of MethodReads.
//
// Deprecated: Use MethodReads.
const MethodQuestions = MethodReads
