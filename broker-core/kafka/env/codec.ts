export type CompressionName = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

/** A codec's index in this list is its id in bits 0-2 of a batch's attributes. */
export const compressionNames: readonly CompressionName[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

/** A platform's compression codecs. They use Kafka's framings: xerial for Snappy, and the frame format for LZ4 (DISK-02). */
export interface Compression {
  compress(codec: CompressionName, bytes: Uint8Array, level?: number): Uint8Array
  /** Throws CompressionError if the result would exceed `maxBytes`. That limit is needed because sizes in the data cannot be trusted. */
  decompress(codec: CompressionName, bytes: Uint8Array, maxBytes: number): Uint8Array
  /**
   * Decompresses on another thread. Returns no promise if the codec does not support that. The promise resolves to undefined for data
   * for which `decompress` would throw.
   */
  tryInBackground?(codec: CompressionName, bytes: Uint8Array, maxBytes: number): Promise<Uint8Array | undefined> | undefined
}

export class CompressionError extends Error {
  override readonly name = 'CompressionError'
}

/** The data may be valid, but is larger than the caller allows. */
export class DecompressionLimitError extends CompressionError {
  constructor(maxBytes: number) {
    super(`decompresses to more than ${maxBytes} bytes`)
  }
}

/** CRC-32C (Castagnoli) as an unsigned number; `seed` continues an earlier result. */
export type Crc32c = (bytes: Uint8Array, seed?: number) => number
