// In Avro's single-object encoding, a value names its schema by a fingerprint: the CRC-64-AVRO of the schema's Parsing Canonical Form.
// Both algorithms follow the Avro specification.
import type { AvroType } from './avro-type.ts'

/** The specification's `EMPTY`, which is both the initial value and the polynomial of the CRC. */
const emptyFingerprint = 0xc15d213aa4d7a795n

const crcTable = Array.from({ length: 256 }, (_, byte) => {
  let value = BigInt(byte)
  for (let bit = 0; bit < 8; bit += 1) value = (value >> 1n) ^ (emptyFingerprint & -(value & 1n))
  return BigInt.asUintN(64, value)
})

export function avroFingerprint(canonical: string): bigint {
  let fingerprint = emptyFingerprint
  for (const byte of new TextEncoder().encode(canonical))
    fingerprint = (fingerprint >> 8n) ^ (crcTable[Number((fingerprint ^ BigInt(byte)) & 0xffn)] as bigint)
  return fingerprint
}

/**
 * Returns the schema as JSON without docs, defaults and aliases. A named type is written in full where it first occurs, and by its name
 * afterwards. The recursion collects those names in `definedNames`.
 */
export function canonicalForm(type: AvroType, definedNames = new Set<string>()): string {
  const toJson = JSON.stringify
  if ('name' in type) {
    if (definedNames.has(type.name)) return toJson(type.name)
    definedNames.add(type.name)
  }
  switch (type.kind) {
    case 'record': {
      const fields = type.fields.map(it => `{"name":${toJson(it.name)},"type":${canonicalForm(it.type, definedNames)}}`)
      return `{"name":${toJson(type.name)},"type":"record","fields":[${fields.join(',')}]}`
    }
    case 'enum':
      return `{"name":${toJson(type.name)},"type":"enum","symbols":${toJson(type.symbols)}}`
    case 'fixed':
      return `{"name":${toJson(type.name)},"type":"fixed","size":${type.sizeBytes}}`
    case 'array':
      return `{"type":"array","items":${canonicalForm(type.items, definedNames)}}`
    case 'map':
      return `{"type":"map","values":${canonicalForm(type.values, definedNames)}}`
    case 'union':
      return `[${type.branches.map(branch => canonicalForm(branch, definedNames)).join(',')}]`
    default:
      return toJson(type.kind)
  }
}

/** The fingerprint at the start of a value in single-object encoding (C3 01, then eight little-endian bytes); undefined for other bytes. */
export function singleObjectFingerprint(bytes: Uint8Array): bigint | undefined {
  if (bytes.length < 10 || bytes[0] !== 0xc3 || bytes[1] !== 0x01) return undefined
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length).getBigUint64(2, true)
}
