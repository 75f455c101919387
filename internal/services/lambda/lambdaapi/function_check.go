package lambdaapi

import (
	"cmp"
	"encoding/json"
	"math"
)

// CheckFunction runs the validation that needs no cluster on a JSON object with the members of CreateFunction,
// PutFunctionConcurrency and PutFunctionEventInvokeConfig.
func CheckFunction(body []byte) error {
	var in functionInput
	if err := json.Unmarshal(body, &in); err != nil {
		return err
	}
	if !newFunctionName.MatchString(valueOr(in.FunctionName, "")) {
		return errInvalidParameter.With("A function's name must have 1 to 64 letters, digits, hyphens or underscores.")
	}
	v := in.violations()
	v.between("reservedConcurrentExecutions", in.ReservedConcurrentExecutions, 0, math.MaxInt32)
	_, err := checkedTags(in.Tags)
	return cmp.Or(v.err(), in.checkLimits(), err)
}

// CheckPermission runs the validation of AddPermission on a request body.
func CheckPermission(body []byte) error {
	var p permission
	if err := json.Unmarshal(body, &p); err != nil {
		return err
	}
	if err := p.check(); err != nil {
		return err
	}
	return p.checkPrincipal(p.statement("*"))
}
