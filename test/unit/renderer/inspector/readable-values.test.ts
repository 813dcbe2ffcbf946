import { expect, it } from 'vitest'
import { detectEpochMs } from '../../../../src-renderer/features/inspector/epoch-time.ts'
import { indentXml } from '../../../../src-renderer/features/inspector/indent-xml.ts'

it.each([
  ['createdAt', '1700000000'],
  ['order.event_time', '1700000000000'],
  ['source.ts_us', '1700000000000000'],
  ['startTimeUnixNano', '1700000000000000000'],
  ['header.X-TIMESTAMP', '1700000000.0'],
  ['paidAt.seconds', '1700000000'],
  ['lines[0].dueDate.long', '1700000000000'],
])('dates %s', (path, text) => {
  expect(detectEpochMs(path, text)).toBe(1_700_000_000_000)
})

it.each([
  ...['id', 'phone', 'amountCents', 'format', 'timeId', 'updated.by', 'date.电话', 'elapsedTime', 'time_ns'].map(path => [
    path,
    '1700000000',
  ]),
  ['createdAt', '170000000'],
  ['createdAt', '20231114221320'],
  ['date', '20231114'],
  ['createdAt', '9223372036854775807'],
])('does not date %s %s', (path, text) => {
  expect(detectEpochMs(path, text)).toBeUndefined()
})

it.each(['response.timestamp', 'run.created'])('dates %s, although its parent could begin the name of a duration', path => {
  expect(detectEpochMs(path, '1767225600000')).toBe(1_767_225_600_000)
})

const xmlCases = [
  [
    '<?xml version="1.0"?><a x="1>2"><b>1</b><c/><!-- <d> --></a>',
    '<?xml version="1.0"?>\n<a x="1>2">\n  <b>1</b>\n  <c/>\n  <!-- <d> -->\n</a>',
  ],
  ['<a>\n<b>\n</b>\n</a>', '<a>\n  <b>\n</b>\n</a>'],
  ['<a><p><b><i>x</i></b> y</p></a>', '<a>\n  <p><b><i>x</i></b> y</p>\n</a>'],
  ['<a><p><b>x</b> <b>y</b></p></a>', '<a>\n  <p><b>x</b> <b>y</b></p>\n</a>'],
  ['<a><b><![CDATA[<c>\n</d>]]></b></a>', '<a>\n  <b><![CDATA[<c>\n</d>]]></b>\n</a>'],
  ['<a><b xml:space="preserve">\n<c/></b></a>', '<a>\n  <b xml:space="preserve">\n<c/></b>\n</a>'],
  ['<!DOCTYPE a [<!ENTITY e "<b/>">]><a><b>&e;&lt;</b></a>', '<!DOCTYPE a [<!ENTITY e "<b/>">]>\n<a>\n  <b>&e;&lt;</b>\n</a>'],
  ['<a><br><b/></a>', '<a><br><b/></a>'],
  ['<a/>text', '<a/>text'],
] as const

it.each(xmlCases)('indents %j', (xml, indented) => {
  expect(indentXml(xml)).toBe(indented)
})

it('changes only whitespace, wherever XML is cut and however deeply it is nested', () => {
  const cuts = xmlCases.flatMap(([xml]) => Array.from(xml, (_, end) => xml.slice(0, end)))
  for (const xml of [...cuts, '<a>'.repeat(50_000)]) expect(indentXml(xml).replaceAll(/\s/g, '')).toBe(xml.replaceAll(/\s/g, ''))
})
