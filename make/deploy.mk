.PHONY: install dist image provider deploy-test deploy-test-quick troubles-test kubernetes-test

# Terraform and OpenTofu both look for providers here.
PLUGIN_DIR ?= $(HOME)/.terraform.d/plugins
PROVIDER_VERSION := 0.1.0
PROVIDER_DIR = $(PLUGIN_DIR)/graticule.local/graticule/graticule/$(PROVIDER_VERSION)/$(shell go env GOOS)_$(shell go env GOARCH)

PREFIX ?= $(if $(filter 0,$(shell id -u)),/usr/local,$(HOME)/.local)

install: console ## build graticule into PREFIX/bin: ~/.local, or /usr/local for root
	mkdir -p "$(DESTDIR)$(PREFIX)/bin"
	go build -ldflags "-X main.version=$$(scripts/version)" -o "$(DESTDIR)$(PREFIX)/bin/graticule" ./cmd/graticule
	@case ":$$PATH:" in *":$(PREFIX)/bin:"*) ;; *) echo "Add $(PREFIX)/bin to your PATH." ;; esac
dist: build ## archives, deb and rpm packages and checksums in dist/: [VERSION=1.2.3 PLATFORMS=linux/amd64]
	scripts/dist
image: build ## the container image: [IMAGE=localhost/graticule ENGINE=podman]
	scripts/image
provider: ## build the Terraform provider and install it for this user
	CGO_ENABLED=0 go build -C terraform/provider -trimpath -buildvcs=false \
		-o "$(PROVIDER_DIR)/terraform-provider-graticule_v$(PROVIDER_VERSION)" .
deploy-test: build ## Terraform, containers, Helm, packages and S3 with the real tools (Linux, root): [ARGS="-k helm"]
	scripts/deploy-test full $(ARGS)
deploy-test-quick: build ## the part of deploy-test that CI runs
	scripts/deploy-test quick $(ARGS)
troubles-test: build ## staged faults, of which diagnose must name the cause first (Linux, root): [ARGS="-k clock"]
	scripts/deploy-test troubles $(ARGS)
kubernetes-test: build build/graticule-e409760e ## the chart on a real one-node Kubernetes (Linux with cgroup v1, root)
	scripts/deploy-test kubernetes $(ARGS)
