import * as zlib from 'node:zlib'
import type { Crc32c } from '../../codec.ts'
import { fastestCodecs } from './native-codecs.ts'

let loaded: Crc32c | undefined

/**
 * CRC-32C by the native package, which uses the CPU's own instruction. It loads on first use, since loading it takes a quarter of the time
 * in which a command lists topics.
 */
export const crc32c: Crc32c = (bytes, seed) => (loaded ??= fastestCodecs.crc32c())(bytes, seed)

/** The checksum of zip files, and of messages from before Kafka 0.11. */
export const crc32: Crc32c = (bytes, seed) => zlib.crc32(bytes, seed)
