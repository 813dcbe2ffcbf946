import { createHash, type Hash } from 'node:crypto'
import { dashedUuid } from '../base/hex.ts'
import { parseMetadata, type DataRule, rulePhases, parseRuleSet } from './metadata.ts'
import type { SchemaContent } from './storage/records.ts'

const known = new WeakMap<SchemaContent, string>()

/**
 * Computes a schema's GUID as Confluent's registry does, so that it is the same in every registry: the MD5 of its text, references,
 * metadata and rules. It is cached, because all versions of a subject are compared.
 */
export function computeGuid(content: SchemaContent): string {
  const cached = known.get(content)
  if (cached !== undefined) return cached
  const guid = dashedUuid(content.md5 === undefined ? digestOf(content) : Buffer.from(content.md5, 'base64'))
  known.set(content, guid)
  return guid
}

/** Returns the GUID in Base64, as it is stored in `_schemas`. */
export const md5Of = (content: SchemaContent): string =>
  Buffer.from(computeGuid(content).replaceAll('-', ''), 'hex').toString('base64')

/** Hashes the parts in the same order as Confluent's registry. */
function digestOf({ schema, references, metadata, ruleSet }: SchemaContent): Buffer {
  const hash = createHash('md5').update(schema)
  for (const { name, subject, version } of references) {
    const number = Buffer.alloc(4)
    number.writeInt32BE(version)
    hash.update(name).update(subject).update(number)
  }
  const notes = parseMetadata(metadata)
  if (notes !== undefined) {
    hash.update(present)
    for (const [path, tags] of Object.entries(notes.tags ?? {})) addTexts(hash, [path, ...tags])
    addTexts(hash, [...Object.entries(notes.properties ?? {}).flat(), ...(notes.sensitive ?? [])])
  }
  const rules = parseRuleSet(ruleSet)
  if (rules !== undefined) {
    hash.update(present)
    for (const phase of rulePhases) for (const rule of rules[phase] ?? []) addRule(hash, rule)
    addTexts(hash, [rules.enableAt])
  }
  return hash.digest()
}

/** A byte that is hashed when metadata is present, so that empty metadata differs from none. */
const present = Buffer.from([1])

function addRule(hash: Hash, rule: DataRule): void {
  const { name, doc, kind, mode, type, tags = [], params = {}, expr, onSuccess, onFailure } = rule
  addTexts(hash, [name, doc, kind, mode, type, ...tags, ...Object.entries(params).flat(), expr, onSuccess, onFailure])
  if (rule.disabled) hash.update(present)
}

function addTexts(hash: Hash, texts: readonly (string | undefined)[]): void {
  for (const text of texts) if (text !== undefined) hash.update(text)
}

/** Whether this GUID may come from an older release, which issued version 8 UUIDs. */
export const isLegacyGuid = (guid: string): boolean => /^.{14}8.{4}[89ab]/.test(guid)

/** Computes the GUID that older releases issued. Record headers may still contain it. */
export function computeLegacyGuid({ type, schema, references, metadata, ruleSet }: SchemaContent): string {
  const rest = JSON.stringify([type, references, metadata ?? null, ruleSet ?? null])
  const digest = createHash('sha256').update(rest).update('\n').update(schema).digest().subarray(0, 16)
  digest[6] = ((digest[6] ?? 0) & 0x0f) | 0x80
  digest[8] = ((digest[8] ?? 0) & 0x3f) | 0x80
  return dashedUuid(digest)
}
