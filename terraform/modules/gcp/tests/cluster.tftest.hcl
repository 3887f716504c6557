mock_provider "google" {
  mock_resource "google_service_account" {
    defaults = { email = "server@example.test" }
  }
  mock_resource "google_compute_address" {
    defaults = { address = "10.1.0.10" }
  }
}

variables {
  project = "example"
  domain  = "graph.test"
  survive = "region"

  bucket_location = "europe-west1"

  regions = {
    europe-west1 = { cidr = "10.1.0.0/20", analytics = 1 }
    us-east1     = { cidr = "10.2.0.0/20" }
    asia-south1  = { cidr = "10.3.0.0/20" }
  }
}

run "existing_network" {
  command = plan
  variables {
    survive = "zone"
    network = { id = "shared" }
    regions = { us-east1 = { cidr = "10.2.0.0/20", primaries = 3, subnetwork = { id = "databases" } } }
  }
  assert {
    condition     = length(google_compute_network.cluster) + length(google_compute_subnetwork.region) == 0
    error_message = "An existing network must be used as it is."
  }
  assert {
    condition     = [for vm in google_compute_instance.server : vm.zone] == ["us-east1-b", "us-east1-c", "us-east1-d"]
    error_message = "Primaries must be spread over the zones."
  }
}

run "three_regions" {
  assert {
    condition = alltrue(concat(
      [for vm in google_compute_instance.server : length(vm.network_interface[0].access_config) == 0],
      [for rule in google_compute_firewall.tcp : !contains(rule.source_ranges, "0.0.0.0/0")],
    ))
    error_message = "Nothing may be open to the internet."
  }
  assert {
    condition     = !contains(keys(google_compute_firewall.tcp), "metrics") && length(output.prometheus_targets) == 0
    error_message = "The metrics port must be closed by default."
  }
  assert {
    condition     = length(google_dns_record_set.global.routing_policy[0].geo) == 3
    error_message = "The global name must cover every region."
  }
  assert {
    condition     = length(google_compute_instance_group_membership.server) == 3
    error_message = "Analytics servers must stay out of the load balancers."
  }
  assert {
    condition     = length(google_compute_instance_group.zone) == 9
    error_message = "Every zone needs a group, so that removing its last server deletes none."
  }
  assert {
    condition     = strcontains(module.machines.update_scripts["us-east1-primary-1"], "BACKUP_ORDER='https://europe-west1-analytics-1")
    error_message = "A server in the bucket's region must take the backup."
  }
}

run "monitoring" {
  command = plan
  variables {
    metrics_cidrs = ["10.9.0.0/24"]
    otlp_endpoint = "http://collector.test:4318"
  }
  assert {
    condition     = google_compute_firewall.tcp["metrics"].source_ranges == toset(["10.9.0.0/24"])
    error_message = "Only the scraper's network may reach the metrics port."
  }
  assert {
    condition     = length(output.prometheus_targets) == 4 && alltrue([for t in output.prometheus_targets : endswith(t.targets[0], ".graph.test:2004")])
    error_message = "Every server must be a target."
  }
  assert {
    condition = alltrue([
      for script in values(module.machines.update_scripts) : alltrue([
        strcontains(base64decode(regex("graticule.conf:([^ ']+)", script)[0]), "server.metrics.prometheus.endpoint=0.0.0.0:2004"),
        strcontains(base64decode(regex("[' ]environment:([^ ']+)", script)[0]), "OTEL_EXPORTER_OTLP_ENDPOINT='http://collector.test:4318'"),
      ])
    ])
    error_message = "The servers must open the port and export their traces."
  }
}

run "add_a_region" {
  command = plan
  variables {
    before = run.three_regions.servers
    regions = {
      africa-south1 = { cidr = "10.4.0.0/20", primaries = 0, secondaries = 1 }
      europe-west1  = { cidr = "10.1.0.0/20", analytics = 1 }
      us-east1      = { cidr = "10.2.0.0/20" }
      asia-south1   = { cidr = "10.3.0.0/20" }
    }
  }
  assert {
    condition     = alltrue([for name, s in var.before : google_compute_instance.server[name].zone == s.zone])
    error_message = "Existing servers must stay where they are."
  }
  assert {
    condition     = google_storage_bucket.cluster.location == "europe-west1"
    error_message = "The bucket must stay where it is."
  }
}

run "no_bucket_location" {
  command = plan
  variables {
    bucket_location = null
  }
  expect_failures = [check.bucket_location]
}

run "archives" {
  command = plan
  variables {
    seed_buckets      = ["dr"]
    archive_locations = ["gs://dr/site-a"]
    standby_sources   = ["gs://other"]
  }
  assert {
    condition = [for grant in google_storage_bucket_iam_member.archives : "${grant.bucket} ${grant.condition[0].expression}"] == [
      "dr resource.name.startsWith('projects/_/buckets/dr/objects/site-a/')",
      "other resource.name.startsWith('projects/_/buckets/other/objects/') && resource.name.endsWith('/fence')",
    ]
    error_message = "The servers write their own archives, and only the fence of a source."
  }
  assert {
    condition     = keys(google_storage_bucket_iam_member.read) == ["own", "seeds/dr", "seeds/other"]
    error_message = "Each bucket needs exactly one grant to read: removing one of two would revoke both."
  }
  assert {
    condition     = contains(keys(google_storage_bucket_iam_member.write), "archives")
    error_message = "The servers must be able to write below archive_uri."
  }
}
