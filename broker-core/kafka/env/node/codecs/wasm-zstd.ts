import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Writes at most `capacity` bytes, and returns their number or an error code. The addresses refer to the WebAssembly heap. */
type ZstdFunction = (outputAddress: number, capacity: number, inputAddress: number, inputBytes: number, level: number) => number

interface EmscriptenModule {
  readonly calledRun?: boolean
  readonly HEAPU8: Uint8Array
  instantiateWasm(imports: object, receive: (instance: object) => void): void
  init(): void
  _malloc(bytes: number): number
  _free(address: number): void
  _ZSTD_compressBound(bytes: number): number
  _ZSTD_isError(result: number): number
  readonly _ZSTD_compress: ZstdFunction
  readonly _ZSTD_decompress: ZstdFunction
}

/** Node's type declarations lack this global. */
declare const WebAssembly: Record<'Module' | 'Instance', new (...values: object[]) => object>

/**
 * Loads the reference zstd library as WebAssembly. This bypasses the package's wrappers, which initialize asynchronously and allocate
 * whatever size a frame claims.
 */
export function loadWasmZstd(requireModule: NodeJS.Require) {
  const folder = dirname(requireModule.resolve('@bokuweb/zstd-wasm'))
  const { Module: zstd } = requireModule(join(folder, 'zstd.js')) as { Module: EmscriptenModule }
  // The program that uses our client may have started this module already (`calledRun`), or may do so later. It must not get a second
  // WebAssembly instance, so the hook that Emscripten calls to create one always returns the same, and does so synchronously.
  if (zstd.calledRun !== true) {
    const wasmModule = new WebAssembly.Module(readFileSync(join(folder, 'zstd.wasm')))
    let instance: object | undefined
    zstd.instantiateWasm = (imports, receive) => receive((instance ??= new WebAssembly.Instance(wasmModule, imports)))
    zstd.init()
  }

  function callZstd(operation: ZstdFunction, bytes: Uint8Array, capacity: number, level = 0): Uint8Array {
    // One allocation holds the input, followed by the output.
    const inputAddress = zstd._malloc(bytes.length + capacity)
    if (inputAddress === 0) throw new Error('out of memory')
    try {
      zstd.HEAPU8.set(bytes, inputAddress)
      const outputAddress = inputAddress + bytes.length
      const result = operation(outputAddress, capacity, inputAddress, bytes.length, level)
      if (zstd._ZSTD_isError(result)) throw new Error(`error ${-result} of the zstd library`)
      return zstd.HEAPU8.slice(outputAddress, outputAddress + result)
    } finally {
      zstd._free(inputAddress)
    }
  }

  return {
    compress: (bytes: Uint8Array, level: number) =>
      callZstd(zstd._ZSTD_compress, bytes, zstd._ZSTD_compressBound(bytes.length), level),
    decompress: (bytes: Uint8Array, outputBytesMax: number) => callZstd(zstd._ZSTD_decompress, bytes, outputBytesMax),
  }
}
