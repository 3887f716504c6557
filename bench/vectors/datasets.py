"""Vectors of length one for the benchmarks: generated ones, and real embeddings."""

import re
import sysconfig
from collections.abc import Callable
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Vectors: TypeAlias = NDArray[np.float32]

# sentence-transformers/all-MiniLM-L6-v2 (Apache 2.0), converted to ONNX so that it needs no PyTorch.
MODEL = "Xenova/all-MiniLM-L6-v2"
FILTERS = (1, 2, 10, 100, 1000)  # each passes one vector in so many


def recall(cosines: Vectors, found: list[list[int]], one_in: int = 1) -> float:
    """The share of the ten nearest, among the ids divisible by one_in, that were found. Equally near ones count alike."""
    right = wanted = 0
    for row, ids in zip(cosines, found, strict=True):
        best = np.sort(row[::one_in])[-10:]
        right += sum(i % one_in == 0 and row[i] >= best[0] - 1e-6 for i in set(ids))
        wanted += len(best)
    return float(right / wanted)


def normalised(vectors: NDArray[np.floating]) -> Vectors:
    return np.asarray(vectors / np.linalg.norm(vectors, axis=1, keepdims=True), dtype=np.float32)


def generator(dimensions: int) -> Callable[[int], Vectors]:
    """Draws from 200 overlapping clusters in 48 dimensions, mapped into the given number, with noise in all of those."""
    rng = np.random.default_rng(1)
    mix, centres = rng.standard_normal((48, dimensions), np.float32), rng.standard_normal((200, 48), np.float32)

    def draw(count: int) -> Vectors:
        latent = centres[rng.integers(0, len(centres), count)] + 1.5 * rng.standard_normal((count, 48), np.float32)
        return normalised(latent @ mix + 3 * rng.standard_normal((count, dimensions), np.float32))

    return draw


def unstructured(count: int, dimensions: int) -> Vectors:
    """Directions at random: the hardest case for a graph, since all are about equally far apart."""
    return normalised(np.random.default_rng(1).standard_normal((count, dimensions), np.float32))


def sentences(count: int) -> list[str]:
    """Distinct lines of prose from the comments and docstrings of Python's standard library."""
    prose = re.compile(r"^[ #\"]*([A-Za-z][a-z]+(?: [A-Za-z'-]+[,.]?){6,})$", re.MULTILINE)
    found: dict[str, None] = {}
    for path in sorted(Path(sysconfig.get_path("stdlib")).rglob("*.py")):
        found.update(dict.fromkeys(prose.findall(path.read_text(errors="ignore"))))
        if len(found) >= count:
            return list(found)[:count]
    raise SystemExit(f"the standard library has only {len(found)} sentences, not {count}")


def embeddings(count: int, cache: Path) -> Vectors:
    """Embeddings of sentences in random order. They are kept in the folder `cache`."""
    file = cache / f"minilm-{count}.npy"
    if not file.exists():
        cache.mkdir(parents=True, exist_ok=True)
        np.save(file, np.random.default_rng(1).permutation(embed(sorted(sentences(count), key=len))))
    return np.asarray(np.load(file), dtype=np.float32)


def embed(texts: list[str]) -> Vectors:
    import onnxruntime
    from huggingface_hub import hf_hub_download
    from tokenizers import Tokenizer

    onnxruntime.disable_telemetry_events()
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json"))
    tokenizer.enable_padding()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    model = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"), options)
    sums = []
    for start in range(0, len(texts), 32):
        tokens = tokenizer.encode_batch(texts[start : start + 32])
        ids, mask = np.array([t.ids for t in tokens]), np.array([t.attention_mask for t in tokens])
        states = model.run(None, {"input_ids": ids, "attention_mask": mask, "token_type_ids": np.zeros_like(ids)})[0]
        sums.append((states * mask[:, :, None]).sum(axis=1))
    return normalised(np.concatenate(sums))
