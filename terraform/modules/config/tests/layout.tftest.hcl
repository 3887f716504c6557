variables {
  domain  = "graph.test"
  survive = "region"
  regions = { eu = { primaries = 2, analytics = 1 }, us = { primaries = 2, secondaries = 1 }, ap = {} }
}

run "three_regions" {
  assert {
    condition     = output.topology == { primaries = 5, secondaries = 2 }
    error_message = "The topology must cover all servers."
  }
  assert {
    condition     = output.servers["eu-primary-1"].zone != output.servers["eu-primary-2"].zone
    error_message = "The primaries of a region must be in different zones."
  }
  assert {
    condition     = strcontains(output.files["eu-analytics-1"], "initial.server.tags=eu,analytics\n")
    error_message = "Analytics servers must be tagged."
  }
}

run "growing_moves_no_server" {
  variables {
    before  = run.three_regions.servers
    regions = { af = {}, eu = { primaries = 3, analytics = 1 }, us = { primaries = 2, secondaries = 2 }, ap = {} }
  }
  assert {
    condition     = alltrue([for name, s in var.before : jsonencode(output.servers[name]) == jsonencode(s)])
    error_message = "Existing servers must keep their zone and addresses."
  }
}

run "two_regions_cannot_survive_one" {
  command = plan
  variables {
    regions = { eu = { primaries = 2 }, us = { primaries = 2 } }
  }
  expect_failures = [output.servers]
}

run "two_zones_cannot_survive_one" {
  command = plan
  variables {
    survive = "zone"
    regions = { eu = { primaries = 3, zones = ["a", "b"] } }
  }
  expect_failures = [output.servers]
}

run "no_primaries" {
  command = plan
  variables {
    regions = { eu = { primaries = 0, secondaries = 1 } }
  }
  expect_failures = [var.regions]
}

run "a_setting_is_one_line" {
  command = plan
  variables {
    settings = { "db.transaction.timeout" = "1s\nserver.name=x" }
  }
  expect_failures = [var.settings]
}

run "an_unnamed_primary_cannot_go" {
  command = plan
  variables {
    existing_servers = ["eu-primary-1", "af-primary-1"]
  }
  expect_failures = [output.servers]
}

run "named_primaries_and_any_secondary_can_go" {
  command = plan
  variables {
    existing_servers = ["eu-primary-1", "af-primary-1", "af-secondary-1"]
    removed_servers  = ["af-primary-1", "eu-primary-2", "us-primary-2"]
  }
  assert {
    condition     = output.topology == { primaries = 3, secondaries = 2 }
    error_message = "The topology must cover only the servers that stay."
  }
}

run "naming_does_not_lower_the_goal" {
  command = plan
  variables {
    removed_servers = ["ap-primary-1"]
  }
  expect_failures = [output.servers]
}

run "one_primary_must_stay" {
  command = plan
  variables {
    existing_servers = ["af-primary-1"]
    removed_servers  = ["af-primary-1"]
  }
  expect_failures = [output.servers]
}
