variable "regions" {
  description = "Servers of each kind, and the zones to spread them over, by region."
  type = map(object({
    primaries   = optional(number, 1)
    secondaries = optional(number, 0)
    analytics   = optional(number, 0)
    zones       = optional(list(string), ["a", "b", "c"])
    port        = optional(number)
  }))

  validation {
    condition     = alltrue([for name in keys(var.regions) : can(regex("^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$", name))])
    error_message = "A region's name becomes part of host names: use up to 24 lower-case letters, digits and dashes."
  }
  validation {
    condition = alltrue(flatten([
      for r in var.regions : [for n in [r.primaries, r.secondaries, r.analytics] : contains(range(11), n)]
    ]))
    error_message = "primaries, secondaries and analytics must be whole numbers from 0 to 10 in each region."
  }
  validation {
    condition     = alltrue([for r in var.regions : r.primaries + r.secondaries + r.analytics > 0 && length(r.zones) > 0])
    error_message = "Every region needs at least one server and one zone."
  }
  validation {
    condition     = contains(range(1, 12), sum(concat([0], values(var.regions)[*].primaries)))
    error_message = "A cluster needs 1 to 11 primaries in total."
  }
  validation {
    condition     = sum(concat([0], [for r in var.regions : r.secondaries + r.analytics])) <= 20
    error_message = "A cluster can have at most 20 secondaries and analytics servers in total."
  }
}

variable "survive" {
  description = "The largest failure that must leave a quorum of primaries: none, server, zone or region."
  type        = string

  validation {
    condition     = contains(["none", "server", "zone", "region"], var.survive)
    error_message = "survive must be none, server, zone or region."
  }
}

variable "domain" {
  description = "Servers are SERVER.DOMAIN on the standard ports. If null, they use loopback from each region's port on."
  type        = string
  default     = null
}

variable "settings" {
  description = "Server settings, which override the generated ones."
  type        = map(string)
  default     = {}

  validation {
    condition     = alltrue([for k, v in var.settings : can(regex("^[\\w.-]+$", k)) && !can(regex("[\\r\\n]|\\\\\\s*$", v))])
    error_message = "A setting needs a plain name and a value of one line that does not end with a backslash."
  }
}

variable "region_settings" {
  description = "Settings for the servers of one region."
  type        = map(map(string))
  default     = {}
}

variable "otlp_endpoint" {
  description = "URL of an OTLP/HTTP collector for traces."
  type        = string
  default     = null

  validation {
    condition     = var.otlp_endpoint == null || can(regex("^https?://[^\\s']+$", var.otlp_endpoint))
    error_message = "otlp_endpoint must be an http:// or https:// URL."
  }
}

variable "removed_servers" {
  description = "Servers to deallocate and drop, whether or not they are still in `regions`."
  type        = set(string)
  default     = []

  validation {
    condition     = alltrue([for name in var.removed_servers : can(regex("^[a-z][a-z0-9-]*-(primary|secondary|analytics)-\\d+$", name))])
    error_message = "removed_servers takes names of servers, such as eu-west-primary-1."
  }
}

variable "existing_servers" {
  description = "Servers that earlier applies have created."
  type        = list(string)
  default     = []
}
