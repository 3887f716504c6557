variables {
  domain = "graph.test"
  backup = { uri = "s3://bucket", schedule = "daily", keep = 1 }
}

run "overlapping_ranges" {
  command = plan
  variables {
    regions = {
      eu = { primaries = 2, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.16.0/20" }
      us = { primaries = 1, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/16" }
    }
  }
  expect_failures = [output.servers]
}

run "own_certificate" {
  command = plan
  variables {
    regions = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/20" } }
    tls     = { certificate = "leaf", private_key = "very-private", ca = "root" }
  }
  assert {
    condition     = output.cluster.ca_certificate == "root" && output.cluster.analytics_uri == null
    error_message = "The given authority must be used, and primaries alone have no analytics URI."
  }
  assert {
    condition     = !issensitive(output.update_scripts["eu-primary-1"])
    error_message = "No secret may reach the update script."
  }
}

run "created" {
  variables {
    regions = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/20" } }
  }
}

run "other_zones" {
  command = plan
  variables {
    regions = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["b"], cidr = "10.1.0.0/20" } }
  }
  expect_failures = [terraform_data.pinned]
}

run "a_named_primary_must_be_dropped_first" {
  command = plan
  variables {
    regions         = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/20" } }
    removed_servers = ["eu-primary-4"]
    objects         = ["servers/eu-primary-1.sh", "servers/eu-primary-4.sh"]
  }
  expect_failures = [output.servers]
}

run "secrets_change_the_revision_and_stay_out_of_the_script" {
  command = plan
  variables {
    regions            = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/20" } }
    secret_environment = { OTEL_EXPORTER_OTLP_HEADERS = "authorization=canary" }
    before             = run.created.update_scripts["eu-primary-1"]
  }
  assert {
    condition     = regex("REVISION='.*", output.update_scripts["eu-primary-1"]) != regex("REVISION='.*", var.before)
    error_message = "The environment must be part of the revision."
  }
  assert {
    condition     = !issensitive(output.update_scripts["eu-primary-1"]) && !strcontains(output.update_scripts["eu-primary-1"], "canary")
    error_message = "No secret may reach the update script."
  }
}

run "the_ldap_password_is_a_file_from_the_secret_store" {
  command = plan
  variables {
    regions       = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/20" } }
    ldap_password = "canary"
    provider_ca   = "authority"
  }
  assert {
    condition     = contains(output.secret_names, "ldap-password") && endswith(output.secrets["ldap-password"], "\ncanary")
    error_message = "The secret store must get the password."
  }
  assert {
    condition     = !issensitive(output.update_scripts["eu-primary-1"]) && !strcontains(output.update_scripts["eu-primary-1"], sha256("canary"))
    error_message = "Neither the password nor its bare hash may reach the update script."
  }
  assert {
    condition     = strcontains(output.update_scripts["eu-primary-1"], "provider-ca.crt:${base64encode("authority")}")
    error_message = "The authority must be a file of the servers."
  }
}

run "keys_that_were_swapped" {
  command = plan
  variables {
    regions         = { eu = { primaries = 3, secondaries = 0, analytics = 0, zones = ["a"], cidr = "10.1.0.0/20" } }
    backup          = { uri = "s3://bucket", schedule = "daily", keep = 1, recipients = ["AGE-SECRET-KEY-1CANARY"] }
    backup_identity = "age1public"
  }
  expect_failures = [var.backup, var.backup_identity]
}
