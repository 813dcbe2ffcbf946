// Converts the searches that earlier releases stored in links and preferences into today's filters. Their search box had one mode for each
// kind of search, and a "released draft" is its saved state, such as `{ kind: 'text', text: 'paid', place: 'value' }`.
import { isObject } from '../../../../src-main/shared/json/is-object.ts'
import { tryParseJson } from '../../../../src-main/shared/json/try-parse-json.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'

const kinds = ['text', 'regex', 'key', 'header', 'path', 'javascript'] as const
const operators = ['=', '!=', '<', '<=', '>', '>=', 'contains', 'exists'] as const
const scopes = ['any', 'value', 'key', 'headers'] as const

/** Returns null if the value is empty or not such a search. */
export function readLegacyDraft(draft: unknown): ScanFilter | null {
  if (!isObject(draft)) return null
  const readString = (name: string): string => (typeof draft[name] === 'string' ? draft[name] : '')
  const kind = kinds.find(it => it === (draft.kind ?? 'text'))
  const scope = kind === 'key' ? 'key' : (scopes.find(it => it === draft.place) ?? 'any')
  const options = { in: scope, caseSensitive: draft.caseSensitive === true }
  const text = readString('text')
  switch (kind) {
    case undefined:
      return null
    case 'text':
    case 'key':
      // `isWhole` means that the entire key must match. Other text searches match word by word.
      if (kind === 'key' && draft.isWhole === true && text !== '') return { kind: 'text', text, ...options, isWhole: true }
      return text.trim() === '' ? null : { kind: 'text', text, ...options, byWords: true }
    case 'regex':
      return text === '' ? null : { kind, pattern: text, ...options }
    case 'header':
      return readString('headerName').trim() === ''
        ? null
        : { kind, name: readString('headerName').trim(), value: readString('headerValue') || null }
    case 'path':
      return readComparison(readString('path').trim(), readString('operator'), readString('operand'))
    case 'javascript':
      return readString('expression').trim() === '' ? null : { kind, expression: readString('expression').trim() }
  }
}

/** Matches a path, an operator and a value, as in `total > 700`, `status == "paid"` or `name contains Ann`. */
const comparison = /^(?<name>[^<>=!]+?)\s*(?<sign><=|>=|!=|={1,3}|<|>|\scontains\s)\s*(?<value>.+)$/

/** Captures the text between a pair of single or double quotes as `$2`. */
const quotedText = /^(["'])(.*)\1$/

/** The path, operator and operand had a field each, but users could also type the whole comparison into the path field. */
function readComparison(path: string, operator: string, operand: string): ScanFilter | null {
  if (path === '') return null
  const parts = operand === '' ? comparison.exec(path)?.groups : undefined
  const name = parts?.['name'] ?? path
  const sign = parts?.['sign'] ?? operator
  const value = parts?.['value']
  return {
    kind: 'path',
    path: name.trim(),
    operator: operators.find(it => it === sign.trim()) ?? '=',
    operand: value?.replace(quotedText, '$2') ?? operand,
  }
}

/**
 * Reads a link's parameter `search` or `typed`, which is plain text or a draft as JSON. Earlier releases never put code or a regular
 * expression into a link, so those are ignored.
 */
export function readLegacyLink(text: string | undefined): ScanFilter | null {
  const filter = readLegacyDraft(text?.startsWith('{') === true ? tryParseJson(text) : { text })
  return filter?.kind === 'regex' || filter?.kind === 'javascript' ? null : filter
}
