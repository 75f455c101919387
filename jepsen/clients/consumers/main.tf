# An event source mapping. With var.changed, its settings are changed, added or removed in place, as in alarms.tf.
# The test creates the queue, because the provider waits 25 seconds for a new one.

terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

variable "endpoint" {
  type = string
}

variable "queue_arn" {
  type = string
}

variable "function" {
  type = string
}

variable "changed" {
  type    = bool
  default = false
}

provider "aws" {
  region                  = "us-east-1"
  skip_metadata_api_check = true
  endpoints {
    cloudwatch = var.endpoint
    events     = var.endpoint
    iam        = var.endpoint
    lambda     = var.endpoint
    scheduler  = var.endpoint
    sns        = var.endpoint
    sqs        = var.endpoint
    sts        = var.endpoint
  }
}

resource "aws_lambda_event_source_mapping" "orders" {
  event_source_arn                   = var.queue_arn
  function_name                      = var.function
  enabled                            = !var.changed
  batch_size                         = var.changed ? 100 : null
  maximum_batching_window_in_seconds = var.changed ? 5 : null
  function_response_types            = var.changed ? ["ReportBatchItemFailures"] : null
  tags                               = var.changed ? { stage = "two words" } : { team = "pay" }

  dynamic "filter_criteria" {
    for_each = var.changed ? [] : [1]
    content {
      filter {
        pattern = jsonencode({ body = { total = [{ numeric = [">", 100] }] } })
      }
    }
  }

  dynamic "scaling_config" {
    for_each = var.changed ? [] : [1]
    content {
      maximum_concurrency = 5
    }
  }

  dynamic "metrics_config" {
    for_each = var.changed ? [1] : []
    content {
      metrics = ["EventCount"]
    }
  }
}
