variable "regions" {
  description = "Servers, zones and network range by region."
  type = map(object({
    primaries   = number
    secondaries = number
    analytics   = number
    zones       = list(string)
    cidr        = string
  }))

  validation {
    condition = alltrue([
      for r in var.regions : try(cidrsubnet(r.cidr, 0, 0) == r.cidr && can(cidrnetmask(r.cidr)), false)
    ])
    error_message = "Each region's cidr must be an IPv4 network address, such as 10.1.0.0/20."
  }
}

variable "domain" {
  description = "DNS name of the cluster."
  type        = string

  validation {
    condition     = can(regex("^([a-z0-9-]+\\.)+[a-z0-9-]+$", var.domain))
    error_message = "domain must be a lower-case DNS name without a final dot, such as graph.example.internal."
  }
}

variable "package" {
  description = "Path of a Linux archive from `make dist`."
  type        = string

  validation {
    condition     = can(regex("_linux_(amd64|arm64)\\.tar\\.gz$", var.package)) && fileexists(var.package)
    error_message = "package must be an existing *_linux_amd64.tar.gz or *_linux_arm64.tar.gz: run `make dist`."
  }
}

variable "tls" {
  description = "PEM certificate for DOMAIN and *.DOMAIN, its key and its authority; generated if null."
  type        = object({ certificate = string, private_key = string, ca = string })
  default     = null
  sensitive   = true
}

variable "backup" {
  description = "Where backups go, their systemd calendar (empty for none), and how many of each database are kept."
  type        = object({ uri = string, schedule = string, keep = number })

  validation {
    condition     = can(regex("^[\\w *:,./~-]*$", var.backup.schedule)) && can(regex("^[1-9]\\d*$", var.backup.keep))
    error_message = "backup.schedule must be a systemd calendar such as \"daily\", and backup.keep at least 1."
  }
}

variable "environment" {
  description = "Environment variables that the server and the backup need to reach object storage."
  type        = map(string)
  default     = {}
}

variable "cloud_functions" {
  description = "For each server, Bash that sets DEVICE and defines fetch, secret, create_object and delete_object."
  type        = map(string)
  default     = {}
}

variable "survive" {
  description = "The largest failure that must leave a quorum: none, server, zone or region. Checked at plan time."
  type        = string
  default     = "server"
}

variable "admin_password" {
  description = "Initial password of the user neo4j; generated if null."
  type        = string
  default     = null
  sensitive   = true

  validation {
    condition     = var.admin_password == null || can(regex("^.{8,}$", var.admin_password))
    error_message = "admin_password needs at least 8 characters on one line."
  }
}

variable "settings" {
  description = "Further server settings. A change restarts the servers one at a time."
  type        = map(string)
  default     = {}
}

variable "otlp_endpoint" {
  description = "URL of an OTLP/HTTP collector for traces."
  type        = string
  default     = null
}
