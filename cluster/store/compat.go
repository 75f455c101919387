package store

import "context"

// Refounding is the former name of ForceNewOptions.
//
// Deprecated: Use ForceNewOptions.
type Refounding = ForceNewOptions

// Refounded is the former name of NewCluster.
//
// Deprecated: Use NewCluster.
type Refounded = NewCluster

// Refound is the former name of ForceNew.
//
// Deprecated: Use ForceNew.
func Refound(ctx context.Context, dir string, options ForceNewOptions) (NewCluster, error) {
	return ForceNew(ctx, dir, options)
}

// Folder is the former name of SurveyedDir.
//
// Deprecated: Use SurveyedDir.
type Folder = SurveyedDir
