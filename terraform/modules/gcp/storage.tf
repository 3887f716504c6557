# Holds packages/, servers/ (update scripts), status/, dropped/, locks/, backups/ and archives/.
resource "google_storage_bucket" "cluster" {
  project                     = var.project
  name                        = "${var.project}-${var.name}"
  location                    = local.bucket_location
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  force_destroy               = var.force_destroy

  # The permission to delete an object covers its versions too. Nobody can erase what soft delete keeps.
  versioning {
    enabled = true
  }

  soft_delete_policy {
    retention_duration_seconds = var.backup.history_days * 86400
  }

  lifecycle_rule {
    condition {
      days_since_noncurrent_time = 1
    }
    action {
      type = "Delete"
    }
  }

  lifecycle_rule {
    condition {
      age = 2
    }
    action {
      type = "AbortIncompleteMultipartUpload"
    }
  }

  lifecycle {
    ignore_changes = [location] # a new first region must not replace the bucket
  }
}

locals {
  bucket_location = coalesce(var.bucket_location, keys(var.regions)[0])
  # Through a local value, so that a pending change to the bucket does not postpone the listing until the apply.
  bucket = google_storage_bucket.cluster.id
}

# Warnings, because clusters that were created without the input must keep working.
check "bucket_location" {
  assert {
    condition     = var.bucket_location != null || length(var.regions) == 1
    error_message = "Set bucket_location. Without it a new bucket, with the backups of all databases, goes to ${local.bucket_location}, the first region in alphabetical order."
  }
  assert {
    condition     = var.bucket_location == null || lower(google_storage_bucket.cluster.location) == lower(local.bucket_location)
    error_message = "bucket_location has no effect: the bucket was created in ${google_storage_bucket.cluster.location} and cannot move."
  }
}

data "google_storage_bucket_objects" "existing" {
  for_each = toset(["servers/", "dropped/"])

  bucket = local.bucket
  prefix = each.key
}

resource "google_storage_bucket_object" "package" {
  count = module.machines.package.upload ? 1 : 0

  bucket = google_storage_bucket.cluster.name
  name   = module.machines.package.key
  source = var.package
}

resource "google_storage_bucket_object" "update" {
  for_each = local.servers

  bucket  = google_storage_bucket.cluster.name
  name    = "servers/${each.key}.sh"
  content = module.machines.update_scripts[each.key]
  # Without it the provider plans no new checksums for content that is unknown until the apply, as with a renewed
  # certificate, and then fails on its own plan.
  source_md5hash = md5(module.machines.update_scripts[each.key])

  depends_on = [
    google_storage_bucket_object.package, google_secret_manager_secret_version.cluster, google_dns_record_set.server,
  ]
}

resource "google_secret_manager_secret" "cluster" {
  for_each = module.machines.secret_names

  project   = var.project
  secret_id = "${var.name}-${each.key}"

  replication {
    auto {}
  }
}

resource "google_secret_manager_secret_version" "cluster" {
  for_each = module.machines.secret_names

  secret      = google_secret_manager_secret.cluster[each.key].id
  secret_data = module.machines.secrets[each.key]
}
