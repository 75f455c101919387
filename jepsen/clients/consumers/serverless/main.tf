# A serverless application: functions behind a queue, a topic, a rule and a schedule. Only the provider block is
# specific to Holdfast. With var.changed, settings are changed in place.
# The test creates the queues, because the provider waits 25 seconds for a new one.

terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

variable "endpoint" {
  type = string
}

variable "deployer_arn" {
  type = string
}

variable "orders_queue_arn" {
  type = string
}

variable "failures_queue_arn" {
  type = string
}

variable "changed" {
  type    = bool
  default = false
}

provider "aws" {
  region                  = "us-east-1"
  skip_metadata_api_check = true

  assume_role {
    role_arn = var.deployer_arn
  }

  default_tags {
    tags = { app = "shop", stage = var.changed ? "live" : "test" }
  }

  endpoints {
    events    = var.endpoint
    iam       = var.endpoint
    lambda    = var.endpoint
    logs      = var.endpoint
    scheduler = var.endpoint
    sns       = var.endpoint
    sqs       = var.endpoint
    sts       = var.endpoint
  }
}

data "aws_caller_identity" "current" {}

data "aws_partition" "current" {}
