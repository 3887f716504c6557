# Vector search (docs/search.md). The benchmarks need Linux, and what `make interop` needs.
.PHONY: bench-vectors vectors-scale-test simd-test
VECTORS = OPENBLAS_NUM_THREADS=1 HF_HUB_DISABLE_TELEMETRY=1 build/bench-vectors/bin/python -B bench/vectors

bench-vectors: build build/bench-vectors/done build/neo4j/ready ## beside FAISS and Neo4j: ARGS="--count 20000 --data 768 1536 real"
	$(VECTORS)/compare.py $(ARGS)
vectors-scale-test: build build/bench-vectors/done ## 500,000 vectors of 768 dimensions in 1.5 GiB; needs the right to make cgroups
	$(VECTORS)/large.py $(ARGS)
simd-test: ## the vector kernels of this processor, and those of arm64 under qemu-aarch64 (Debian's qemu-user)
	go test -count=1 -v ./internal/simd/...
	GOARCH=arm64 go test -count=1 -v -exec qemu-aarch64 ./internal/simd

build/bench-vectors/done:
	python3 -m venv $(@D)
	$(@D)/bin/pip -q --disable-pip-version-check install neo4j==6.4.1 numpy==2.4.6 faiss-cpu==1.16.1 onnxruntime==1.32.0 tokenizers==0.22.1
	touch $@
