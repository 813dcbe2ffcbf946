import { expect, it } from 'vitest'
import { emptyDraft, type FilterDraft, filterOf } from '../../../../src-renderer/features/messages/scan/filter-draft.ts'
import { searchOfText, searchText } from '../../../../src-renderer/features/messages/scan/search-address.ts'

const filter = (draft: Partial<FilterDraft>) => filterOf({ ...emptyDraft, ...draft }) ?? undefined

it.each<Partial<FilterDraft>>([
  { text: 'A-1/7' },
  { text: '{"id":' },
  { kind: 'key', text: 'C-1', caseSensitive: true },
  { kind: 'header', headerName: 'carrier' },
  { kind: 'path', path: 'total', operator: '>', operand: '700' },
])('a link finds the same as %o', draft => {
  expect(searchOfText(searchText(filter(draft)) ?? '')).toEqual(filter(draft))
})

it('a link never has code or a regular expression, and other text is ignored', () => {
  expect(searchText(filter({ kind: 'javascript', expression: 'true' }))).toBeUndefined()
  const texts = ['{"kind":"javascript","expression":"true"}', '{"kind":"regex","text":"a"}', '{"text":1}', '{']
  expect(texts.map(searchOfText)).toEqual([null, null, null, null])
})
