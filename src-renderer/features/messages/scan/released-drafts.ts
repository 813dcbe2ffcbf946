import { isObject } from '../../../../src-main/shared/json/is-object.ts'
import { tryParseJson } from '../../../../src-main/shared/json/try-parse-json.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'

/** Reads the searches that earlier releases, whose search field had modes, wrote into links and preferences. */

const kinds = ['text', 'regex', 'key', 'header', 'path', 'javascript'] as const
const operators = ['=', '!=', '<', '<=', '>', '>=', 'contains', 'exists'] as const
const scopes = ['any', 'value', 'key', 'headers'] as const

/** Returns null if the value is empty or not such a search. */
export function readReleasedDraft(draft: unknown): ScanFilter | null {
  if (!isObject(draft)) return null
  const read = (name: string): string => (typeof draft[name] === 'string' ? draft[name] : '')
  const kind = kinds.find(it => it === (draft.kind ?? 'text'))
  const scope = kind === 'key' ? 'key' : (scopes.find(it => it === draft.place) ?? 'any')
  const options = { in: scope, caseSensitive: draft.caseSensitive === true }
  const text = read('text')
  switch (kind) {
    case undefined:
      return null
    case 'text':
    case 'key':
      if (kind === 'key' && draft.isWhole === true && text !== '') return { kind: 'text', text, ...options, isWhole: true }
      return text.trim() === '' ? null : { kind: 'text', text, ...options, byWords: true }
    case 'regex':
      return text === '' ? null : { kind, pattern: text, ...options }
    case 'header':
      return read('headerName').trim() === ''
        ? null
        : { kind, name: read('headerName').trim(), value: read('headerValue') || null }
    case 'path':
      return readComparison(read('path').trim(), read('operator'), read('operand'))
    case 'javascript':
      return read('expression').trim() === '' ? null : { kind, expression: read('expression').trim() }
  }
}

const comparison = /^(?<name>[^<>=!]+?)\s*(?<sign><=|>=|!=|={1,3}|<|>|\scontains\s)\s*(?<value>.+)$/

/** The path field also accepted a whole comparison, such as `total > 700`. */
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
    operand: value?.replace(/^(["'])(.*)\1$/, '$2') ?? operand,
  }
}

/** Reads the parameter `search` or `typed`: plain text, or JSON. Such links never contained code or regular expressions. */
export function readReleasedLink(text: string | undefined): ScanFilter | null {
  const filter = readReleasedDraft(text?.startsWith('{') === true ? tryParseJson(text) : { text })
  return filter?.kind === 'regex' || filter?.kind === 'javascript' ? null : filter
}
