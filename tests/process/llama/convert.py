"""Converts a SmolLM2 model from Hugging Face to GGUF. Usage: convert.py MODEL FILE

llama.cpp's own converter is not in its conda-forge package, and needs PyTorch.
"""
import json
import sys
from pathlib import Path

import gguf
import numpy as np
from huggingface_hub import hf_hub_download
from safetensors import deserialize


def download(model, name):
    return Path(hf_hub_download(model, name)).read_bytes()


def add_shape(writer, config):
    writer.add_context_length(config['max_position_embeddings'])
    writer.add_block_count(config['num_hidden_layers'])
    writer.add_embedding_length(config['hidden_size'])
    writer.add_feed_forward_length(config['intermediate_size'])
    writer.add_head_count(config['num_attention_heads'])
    writer.add_head_count_kv(config['num_key_value_heads'])
    writer.add_layer_norm_rms_eps(config['rms_norm_eps'])
    writer.add_rope_freq_base(config['rope_theta'])


def add_tokenizer(writer, config, tokenizer):
    ids = tokenizer['model']['vocab']
    control = {token['id'] for token in tokenizer['added_tokens']}
    writer.add_tokenizer_model('gpt2')
    writer.add_tokenizer_pre('smollm')
    writer.add_token_list(sorted(ids, key=ids.get))
    writer.add_token_types([gguf.TokenType.CONTROL if index in control else gguf.TokenType.NORMAL
                            for index in range(len(ids))])
    writer.add_token_merges([merge if isinstance(merge, str) else ' '.join(merge)
                             for merge in tokenizer['model']['merges']])
    writer.add_bos_token_id(config['bos_token_id'])
    writer.add_eos_token_id(config['eos_token_id'])
    writer.add_add_bos_token(False)


def add_weights(writer, config, content):
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config['num_hidden_layers'])
    half_head = config['hidden_size'] // config['num_attention_heads'] // 2
    for name, tensor in sorted(deserialize(content)):
        assert tensor['dtype'] == 'BF16', name  # the upper half of a float32
        bits = np.frombuffer(tensor['data'], np.uint16).astype(np.uint32) << 16
        weights = bits.view(np.float32).reshape(tensor['shape'])
        if name.endswith(('q_proj.weight', 'k_proj.weight')):
            # llama.cpp rotates adjacent rows of a head, and Transformers its two halves.
            rows = np.arange(len(weights)).reshape(-1, 2, half_head)
            weights = weights[rows.swapaxes(1, 2).ravel()]
        writer.add_tensor(names.get_name(name, try_suffixes=['.weight']),
                          weights.astype(np.float16) if weights.ndim > 1 else weights)


def main(model, path):
    config = json.loads(download(model, 'config.json'))
    writer = gguf.GGUFWriter(path, 'llama')
    add_shape(writer, config)
    add_tokenizer(writer, config, json.loads(download(model, 'tokenizer.json')))
    add_weights(writer, config, download(model, 'model.safetensors'))
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


main(*sys.argv[1:])
