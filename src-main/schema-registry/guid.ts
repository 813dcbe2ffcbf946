import { createHash, type Hash } from 'node:crypto'
import { dashedUuid } from '../base/hex.ts'
import { parseMetadata, type DataRule, rulePhases, parseRuleSet } from './metadata.ts'
import type { SchemaContent } from './storage/records.ts'

const guidCache = new WeakMap<SchemaContent, string>()
/** This byte is hashed for a flag that is set, and for metadata or rules that are present, so that empty ones differ from none. */
const markerByte = Buffer.from([1])

/**
 * Computes a schema's GUID as Confluent's registry does, so that it is the same in every registry: the MD5 of its text, references,
 * metadata and rules. It is cached, because all versions of a subject are compared.
 */
export function computeGuid(content: SchemaContent): string {
  const cached = guidCache.get(content)
  if (cached !== undefined) return cached
  const guid = dashedUuid(content.md5 === undefined ? computeMd5(content) : Buffer.from(content.md5, 'base64'))
  guidCache.set(content, guid)
  return guid
}

/** Returns the GUID in Base64, as it is stored in `_schemas`. */
export const md5Of = (content: SchemaContent): string =>
  Buffer.from(computeGuid(content).replaceAll('-', ''), 'hex').toString('base64')

/** Hashes the parts in the same order as Confluent's registry. */
function computeMd5({ schema, references, metadata, ruleSet }: SchemaContent): Buffer {
  const hash = createHash('md5').update(schema)
  for (const { name, subject, version } of references) {
    const versionBytes = Buffer.alloc(4)
    versionBytes.writeInt32BE(version)
    hash.update(name).update(subject).update(versionBytes)
  }
  const parsedMetadata = parseMetadata(metadata)
  if (parsedMetadata !== undefined) {
    hash.update(markerByte)
    for (const [path, tags] of Object.entries(parsedMetadata.tags ?? {})) addTexts(hash, [path, ...tags])
    addTexts(hash, [...Object.entries(parsedMetadata.properties ?? {}).flat(), ...(parsedMetadata.sensitive ?? [])])
  }
  const rules = parseRuleSet(ruleSet)
  if (rules !== undefined) {
    hash.update(markerByte)
    for (const phase of rulePhases) for (const rule of rules[phase] ?? []) addRule(hash, rule)
    addTexts(hash, [rules.enableAt])
  }
  return hash.digest()
}

function addRule(hash: Hash, rule: DataRule): void {
  const { name, doc, kind, mode, type, tags = [], params = {}, expr, onSuccess, onFailure } = rule
  addTexts(hash, [name, doc, kind, mode, type, ...tags, ...Object.entries(params).flat(), expr, onSuccess, onFailure])
  if (rule.disabled) hash.update(markerByte)
}

function addTexts(hash: Hash, texts: readonly (string | undefined)[]): void {
  for (const text of texts) if (text !== undefined) hash.update(text)
}

/** Whether this GUID may come from an older release, which issued version 8 UUIDs: `xxxxxxxx-xxxx-8xxx-[89ab]xxx-…`. */
export const isLegacyGuid = (guid: string): boolean => /^.{14}8.{4}[89ab]/.test(guid)

/** Computes the GUID that older releases issued. Record headers may still contain it. */
export function computeLegacyGuid({ type, schema, references, metadata, ruleSet }: SchemaContent): string {
  const otherFields = JSON.stringify([type, references, metadata ?? null, ruleSet ?? null])
  const digest = createHash('sha256').update(otherFields).update('\n').update(schema).digest().subarray(0, 16)
  // Sets the version bits (8) and the variant bits of a UUID.
  digest[6] = ((digest[6] ?? 0) & 0x0f) | 0x80
  digest[8] = ((digest[8] ?? 0) & 0x3f) | 0x80
  return dashedUuid(digest)
}
