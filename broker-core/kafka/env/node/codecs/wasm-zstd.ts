import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Writes at most `capacity` bytes to `output`, and returns their number or an error code. */
type ZstdFunction = (output: number, capacity: number, input: number, inputBytes: number, level: number) => number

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

/** Missing in the types for Node. */
declare const WebAssembly: Record<'Module' | 'Instance', new (...values: object[]) => object>

/**
 * The reference zstd library as WebAssembly. This bypasses the package's wrappers, which initialize asynchronously and allocate whatever
 * size a frame claims.
 */
export function loadWasmZstd(load: NodeJS.Require) {
  const folder = dirname(load.resolve('@bokuweb/zstd-wasm'))
  const { Module: zstd } = load(join(folder, 'zstd.js')) as { Module: EmscriptenModule }
  // The program that uses our client may use this package too, so there must never be a second instance.
  if (zstd.calledRun !== true) {
    const code = new WebAssembly.Module(readFileSync(join(folder, 'zstd.wasm')))
    let instance: object | undefined
    zstd.instantiateWasm = (imports, receive) => receive((instance ??= new WebAssembly.Instance(code, imports)))
    zstd.init()
  }

  function run(operation: ZstdFunction, bytes: Uint8Array, capacity: number, level = 0): Uint8Array {
    const input = zstd._malloc(bytes.length + capacity)
    if (input === 0) throw new Error('out of memory')
    try {
      zstd.HEAPU8.set(bytes, input)
      const output = input + bytes.length
      const result = operation(output, capacity, input, bytes.length, level)
      if (zstd._ZSTD_isError(result)) throw new Error(`error ${-result} of the zstd library`)
      return zstd.HEAPU8.slice(output, output + result)
    } finally {
      zstd._free(input)
    }
  }

  return {
    compress: (bytes: Uint8Array, level: number) =>
      run(zstd._ZSTD_compress, bytes, zstd._ZSTD_compressBound(bytes.length), level),
    decompress: (bytes: Uint8Array, boundBytes: number) => run(zstd._ZSTD_decompress, bytes, boundBytes),
  }
}
