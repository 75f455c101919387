# A bus with a rule and its target, a scheduled rule, and a group with a schedule. With var.changed, the rule on the bus
# and the schedule deliver other texts.

variable "target_arn" {
  type = string
}

variable "dead_letter_arn" {
  type = string
}

resource "aws_cloudwatch_event_bus" "shop" {
  name        = "shop"
  description = var.changed ? null : "Orders <and> refunds"
  tags        = var.changed ? { stage = "two words" } : { team = "pay" }
}

resource "aws_cloudwatch_event_rule" "large" {
  name           = "large"
  event_bus_name = aws_cloudwatch_event_bus.shop.name
  description    = var.changed ? "Large orders" : null
  event_pattern  = jsonencode({ detail = { total = [{ numeric = [">", var.changed ? 10 : 100] }] } })
  tags           = var.changed ? null : { team = "pay" }
}

resource "aws_cloudwatch_event_target" "large" {
  event_bus_name = aws_cloudwatch_event_bus.shop.name
  rule           = aws_cloudwatch_event_rule.large.name
  arn            = var.target_arn

  input_transformer {
    input_paths    = { total = "$.detail.total" }
    input_template = var.changed ? "{\"changed\": <total>}" : "{\"total\": <total>}"
  }

  dynamic "dead_letter_config" {
    for_each = var.changed ? [] : [1]
    content {
      arn = var.dead_letter_arn
    }
  }

  retry_policy {
    maximum_event_age_in_seconds = var.changed ? 60 : 3600
    maximum_retry_attempts       = var.changed ? 0 : 3
  }
}

resource "aws_cloudwatch_event_rule" "yearly" {
  name                = "yearly"
  schedule_expression = var.changed ? "rate(365 days)" : "cron(0 0 1 1 ? 2199)"
  state               = var.changed ? "DISABLED" : null
}

resource "aws_cloudwatch_event_target" "yearly" {
  rule  = aws_cloudwatch_event_rule.yearly.name
  arn   = var.target_arn
  input = var.changed ? null : jsonencode({ year = "new" })
}

resource "aws_scheduler_schedule_group" "billing" {
  name = "billing"
  tags = var.changed ? { stage = "two words" } : { team = "pay" }
}

# Both expressions fire at once.
resource "aws_scheduler_schedule" "invoice" {
  name                         = "invoice"
  group_name                   = aws_scheduler_schedule_group.billing.name
  schedule_expression          = var.changed ? "rate(30 days)" : "at(2020-01-01T00:00:00)"
  schedule_expression_timezone = var.changed ? "Europe/Berlin" : null
  end_date                     = var.changed ? "2199-01-01T00:00:00Z" : null

  flexible_time_window {
    mode                      = var.changed ? "FLEXIBLE" : "OFF"
    maximum_window_in_minutes = var.changed ? 5 : null
  }

  target {
    arn      = var.target_arn
    role_arn = "arn:aws:iam::000000000000:role/unused"
    input    = var.changed ? "monthly" : "once"

    dynamic "dead_letter_config" {
      for_each = var.changed ? [1] : []
      content {
        arn = var.dead_letter_arn
      }
    }

    dynamic "retry_policy" {
      for_each = var.changed ? [1] : []
      content {
        maximum_retry_attempts = 3
      }
    }
  }
}
