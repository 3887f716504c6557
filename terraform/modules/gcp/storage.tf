# Holds packages/, servers/ (update scripts), locks/ and backups/.
resource "google_storage_bucket" "cluster" {
  project                     = var.project
  name                        = "${var.project}-${var.name}"
  location                    = coalesce(var.bucket_location, keys(var.regions)[0])
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  force_destroy               = var.force_destroy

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

resource "google_storage_bucket_object" "package" {
  bucket = google_storage_bucket.cluster.name
  name   = module.machines.package.key
  source = var.package
}

resource "google_storage_bucket_object" "update" {
  for_each = local.servers

  bucket  = google_storage_bucket.cluster.name
  name    = "servers/${each.key}.sh"
  content = module.machines.update_scripts[each.key]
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
