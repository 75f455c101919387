apiVersion: v2
name: holdfast
description: A replicated message broker compatible with Amazon SQS, SNS and EventBridge
type: application
version: 0.0.0
appVersion: latest
kubeVersion: ">=1.30.0-0"
