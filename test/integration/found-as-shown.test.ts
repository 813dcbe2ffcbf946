import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { formatOperand } from '../../src-main/shared/query/query-text.ts'
import { encodeBatch } from '../../broker-core/kafka/records/batch-writer.ts'
import type { RecordToWrite } from '../../broker-core/kafka/records/batch-writer.ts'
import { contract } from '../../src-main/contract/contract.ts'
import type { ScanItem } from '../../src-main/contract/views/search.ts'
import { newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import type { Decoding } from '../../src-main/formats/decoders/decoding.ts'
import { browseRecords } from '../../src-main/records/browse/browse-records.ts'
import { emitPrintedRecords } from '../../src-main/records/browse/emit-records.ts'
import { forEachToken } from '../../src-main/shared/json/json-scanner.ts'
import { createRowTest } from '../../src-main/shared/text/text-search.ts'
import { formatBytes } from '../../src-main/shared/text/numbers.ts'
import { recordRow } from '../../src-main/records/messages/record-row.ts'
import type { Filter } from '../../src-main/records/search/filters/record-filter.ts'
import { scan } from '../../src-main/records/search/scan-loop.ts'
import { exportRecords } from '../../src-main/transfer/export/export.ts'
import { readers } from '../helpers/checks/decoders/readers.ts'
import type { Reader } from '../helpers/checks/decoders/readers.ts'
import { env } from '../helpers/system/loopback.ts'
import { scriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import type { ScriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../helpers/fakes/scripted-log.ts'
import { parseSelection } from '../../src-main/cli/own/records/selection-options.ts'
import { bulk, sampleCases } from '../helpers/project/bulk.ts'

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)
const { signal } = new AbortController()
let cluster: ScriptedCluster
let client: KafkaClient
let folder: string

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  client = cluster.client()
  await client.refresh(['t'])
})
afterEach(async () => {
  rmSync(folder, { recursive: true, force: true })
  await client.close()
})

const wantedOffset = 2

/** The record is in the middle of its batch, behind plain text and a tombstone. */
function serve(record: Partial<RecordToWrite>): void {
  const log = new ScriptedLog()
  const others = [
    { key: utf8('!'), value: utf8('!') },
    { key: utf8('!'), value: null },
  ]
  const records = [...others, { key: null, value: null, ...record }, ...others].map(it => ({ timestampMs: 1_000, ...it }))
  log.append(records.map(() => '!'))
  log.replace(0, encodeBatch({ records }, env))
  log.serve(cluster)
}

async function scanned(filter: Filter, decoding: Decoding, kind: 'newest' | 'oldest'): Promise<number[]> {
  const items: ScanItem[] = []
  const request = contract['records.scan'].input.parse({ connection: 'c', topic: 't', filter, start: { kind } })
  await scan({ client, request, decoding, signal, emit: item => items.push(item) })
  return items.flatMap(item => (item.kind === 'hits' ? item.rows.map(({ offset }) => offset) : []))
}

type Choice = Parameters<typeof parseSelection>[0]

const selectionOf = (choice: Choice) => ({ topic: 't', ...parseSelection(choice, { onNote: () => undefined }) })

async function browsed(choice: Choice, decoding: Decoding) {
  const offsets: number[] = []
  await browseRecords({ client, selection: selectionOf(choice), decoding, signal }, records => {
    offsets.push(...records.map(({ record }) => record.offset))
    return true
  })
  return offsets
}

async function exported(filter: Filter, decoding: Decoding): Promise<number[]> {
  const path = join(folder, 'out.jsonl')
  const request = contract['transfer.export'].input.parse({
    connection: 'c',
    topic: 't',
    format: 'jsonl',
    path,
    overwrite: true,
    filter,
  })
  await exportRecords({ client, request, path, decoding, signal, emit: () => undefined })
  const lines = readFileSync(path, 'utf8').split('\n').filter(Boolean)
  return lines.map(line => (JSON.parse(line) as { offset: number }).offset)
}

/** Runs the operation behind the MCP tool `read_records`. */
async function readViaMcp(choice: Choice, keeps: 'first' | 'newest'): Promise<number[]> {
  const input = {
    connection: 'local',
    topic: 't',
    filter: parseSelection(choice, { onNote: () => undefined }).filter,
    count: 20,
    keeps,
    charactersMax: 2_000,
  }
  const offsets: number[] = []
  await emitPrintedRecords(contract['records.browse'].input.parse(input), { client, decoding: automatic, signal }, item => {
    if (item.kind === 'record') offsets.push(item.record.offset)
  })
  return offsets
}

const automatic = newDecoding({ topic: 't', key: 'auto', value: 'auto' })

/** Runs every kind of search with this filter, forward and backward. `choice` is the same filter as CLI options. */
async function expectMatch(filter: Filter, choice: Choice | undefined, decoding: Decoding): Promise<void> {
  const searches: Record<string, () => Promise<number[]>> = {
    oldest: () => scanned(filter, decoding, 'oldest'),
    newest: () => scanned(filter, decoding, 'newest'),
    export: () => exported(filter, decoding),
    ...(choice && {
      browse: () => browsed(choice, decoding),
      'browse --newest': () => browsed({ ...choice, newest: 20 }, decoding),
    }),
    ...(choice &&
      choice.regex === undefined &&
      decoding === automatic && { mcp: () => readViaMcp(choice, 'newest'), 'mcp from': () => readViaMcp(choice, 'first') }),
  }
  // Outside test:full, only the automatic decoder gets every kind of search.
  const all = Object.entries(searches)
  for (const [name, search] of decoding === automatic ? all : sampleCases(all, 1))
    expect(await search(), `${name} ${JSON.stringify(filter)}`).toContain(wantedOffset)
}

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`)

async function expectFound(text: string, decoding: Decoding): Promise<void> {
  const plain: Filter = { kind: 'text', text, in: 'any', caseSensitive: true }
  expect(await scanned(plain, decoding, 'oldest'), text).toContain(wantedOffset)
  await expectMatch({ ...plain, caseSensitive: false }, { text }, decoding)
  await expectMatch({ kind: 'regex', pattern: escaped(text), in: 'any', caseSensitive: true }, { regex: escaped(text) }, decoding)
}

const expectTrue = (expression: string, decoding: Decoding): Promise<void> =>
  expectMatch({ kind: 'javascript', expression }, { filter: expression }, decoding)

interface Field {
  /** Such as `["lines"][0]`, which is a path and JavaScript. */
  readonly path: string
  readonly token: string
}

/** The strings, numbers and words in the JSON that the inspector shows, as they are written there. */
function fieldsIn(json: string): Field[] {
  const fields: Field[] = []
  const steps: (string | number)[] = []
  let last = ''
  forEachToken(json, token => {
    const step = steps.at(-1)
    if (token === '{' || token === '[') steps.push(token === '{' ? '' : 0)
    else if (token === '}' || token === ']') steps.pop()
    else if (token === ',' && typeof step === 'number') steps[steps.length - 1] = step + 1
    else if (typeof step === 'string' && (last === '{' || last === ',')) steps[steps.length - 1] = token
    else if (token !== ',' && token !== ':') fields.push({ path: steps.map(it => `[${it}]`).join(''), token })
    last = token
    return true
  })
  return fields
}

/** One field with JSON path and with JavaScript; any other text with JavaScript. */
async function expectFieldFound(
  { part, around }: Pick<Reader, 'part' | 'around'>,
  bytes: Uint8Array,
  decoding: Decoding,
  seed: number,
): Promise<void> {
  const { text, language } = decoding.whole(part, bytes, around)
  if (text === null) return
  const isJson = language === 'json' || /^[{[]/.test(text)
  const fields = isJson ? fieldsIn(text) : []
  const field = fields[seed % fields.length]
  if (field === undefined) return await expectTrue(`${part}.includes(${JSON.stringify(pieceOf([text], seed))})`, decoding)
  const { path, token } = field
  await expectTrue(`${part}${path.replace(/^\["([a-z]+)"\]/i, '.$1')} === ${token}`, decoding)
  if (part !== 'value') return
  const operand = token.startsWith('"') ? String(JSON.parse(token)) : token
  await expectMatch({ kind: 'query', text: `value${path}=${formatOperand(operand)}` }, undefined, decoding)
}

/** A piece of the text that a row or the inspector shows. */
function pieceOf(texts: readonly string[], seed: number): string {
  const characters = [...(texts[seed % texts.length] as string)]
  const from = (seed * 7_919) % characters.length
  return characters.slice(from, from + 1 + (seed % 11)).join('')
}

const recordOf = ({ part, around }: Reader, sample: Uint8Array): Partial<RecordToWrite> => ({
  ...(around === undefined ? {} : { key: around.key }),
  headers: (around?.headers ?? []).map(({ name, value }) => ({ key: name, value })),
  ...(part === 'header' ? { headers: [{ key: 'h', value: sample }] } : { [part]: sample }),
})

describe('a search finds any text that a row or the inspector shows', () => {
  const namedReaders = readers.map((reader, index) => [reader.name, index] as const)
  it.each(sampleCases(namedReaders, 12))('%s', async (_name, index) => {
    const reader = readers[index] as Reader
    const { decoding, part, around } = reader
    for (const [at, sample] of reader.samples.slice(0, 1).entries()) {
      if (sample.length === 0) continue
      serve(recordOf(reader, sample))
      const shown = [decoding.preview(part, sample, around).text, decoding.whole(part, sample, around).text ?? '']
      await expectFound(pieceOf(shown.filter(Boolean), 25 + index * 13 + at * 5), decoding)
      await expectFieldFound(reader, sample, decoding, index + at)
    }
  })

  it('any of these values, decoded automatically as for MCP', async () => {
    const samples = new Set(readers.flatMap(reader => reader.samples.filter(sample => sample.length > 0)))
    for (const [seed, value] of [...samples].filter((_, at) => at % bulk(24, 8) === 0).entries()) {
      serve({ value })
      await expectFound(pieceOf([automatic.preview('value', value).text], seed + 25), automatic)
      await expectFieldFound({ part: 'value' }, value, automatic, seed)
    }
  })

  it('JSON in any layout and with any escapes', async () => {
    const decoding = automatic
    const isEscaped = fc.constantFrom('none', 'letters', 'all')
    await fc.assert(
      fc.asyncProperty(
        fc.string({ unit: 'grapheme', minLength: 1 }),
        isEscaped,
        fc.nat(2),
        fc.nat(1_000),
        async (word, how, indent, seed) => {
          const text = JSON.stringify({ word, url: 'https://shop/a', n: [1, 2.5] }, null, indent)
          const value = utf8(how === 'none' ? text : withEscapes(text, how === 'all'))
          serve({ value })
          const shown = [decoding.preview('value', value).text, decoding.whole('value', value).text ?? '', word]
          await expectFound(pieceOf(shown, seed), decoding)
          await expectFieldFound({ part: 'value' }, value, decoding, seed)
        },
      ),
      { seed: 25, numRuns: 2 },
    )
  })

  it.each([
    ['a number as key', { key: Uint8Array.of(0, 0, 0, 0, 0, 0, 0x12, 0x67) }, '4711'],
    ['a number in a header', { value: utf8('x'), headers: [{ key: 'attempt', value: Uint8Array.of(0, 0, 0x12, 0x67) }] }, '4711'],
    ['escaped letters', { value: utf8(String.raw`{"city":"M\u00fcnchen"}`) }, 'München'],
    ['escaped slashes', { value: utf8(String.raw`{"url":"https:\/\/shop.example\/a"}`) }, 'https://shop.example/a'],
    ['lines of a string, as a column joins them', { value: utf8(String.raw`{"trace":"failed\n\tat main"}`) }, 'failed at'],
    ['a message that begins like text', { value: protobufWithText() }, '4711'],
  ] as const)('%s', async (_name, record, text) => {
    serve(record)
    await expectFound(text, automatic)
  })

  it.each([
    ['accents as characters of their own', 'Mu\u0308nchen.pdf', 'München'],
    ['accents that were pasted as characters of their own', 'München.pdf', 'Mu\u0308nchen'],
    ['the start of a Greek word in capitals', 'ΟΔΟΣΤΡΩΜΑ', 'ΟΔΟΣ'],
  ])('%s', async (_name, value, text) => {
    serve({ value: utf8(value) })
    await expectMatch({ kind: 'text', text, in: 'any', caseSensitive: false }, { text }, automatic)
    await expectMatch({ kind: 'text', text, in: 'any', caseSensitive: true }, undefined, automatic)
  })

  it.each([
    ['\n {"total":5}', 'total=5', 'value.total === 5'],
    ['{"total":1.50}', 'total:*1.50*', 'value.total === 1.5'],
    ['{"total":[1.50, 2]}', 'total="[1.50,2]"', 'value.total[1] === 2'],
    ['{"total":"100.5"}', 'total>99', 'value.total > 99'],
    ['{"total":"a\\nb"}', 'total:a*b', String.raw`value.total === 'a\nb'`],
  ] as const)('the field of %j: %s', async (value, text, expression) => {
    serve({ value: utf8(value) })
    await expectMatch({ kind: 'query', text }, undefined, automatic)
    await expectTrue(expression, automatic)
  })

  it('a key as it is printed, and only the whole key', async () => {
    serve({ key: Uint8Array.of(0, 0, 0, 0, 0, 0, 0x12, 0x67) })
    expect([await readViaMcp({ key: '4711' }, 'newest'), await readViaMcp({ key: '471' }, 'newest')]).toEqual([
      [wantedOffset],
      [],
    ])
  })
})

describe('Enter finds every row that typing finds', () => {
  const timestampMs = Date.UTC(2026, 10, 20, 14, 3, 7, 120)
  const plain = { part: 'value', decoding: automatic } as Reader
  const formats = readers.flatMap(reader => reader.samples.map(sample => ({ reader, record: recordOf(reader, sample) })))
  const json = fc.record({ word: fc.string({ unit: 'grapheme' }), indent: fc.nat(2), isEscaped: fc.boolean() }).map(given => {
    const text = JSON.stringify({ city: 'Lyon', note: `say "${given.word}"\n/` }, null, given.indent)
    const headers = [{ key: 'carrier', value: given.indent === 0 ? null : utf8('dhl') }]
    return { reader: plain, record: { key: utf8('K-1'), value: utf8(given.isEscaped ? withEscapes(text, true) : text), headers } }
  })

  async function search({ decoding }: Reader, written: Partial<RecordToWrite>, filter: Extract<Filter, { kind: 'text' }>) {
    serve({ ...written, timestampMs })
    const row = rowOf(decoding, written)
    return { typed: createRowTest(filter)(row), entered: (await scanned(filter, decoding, 'oldest')).includes(wantedOffset) }
  }

  function rowOf(decoding: Decoding, { key = null, value = null, headers = [] }: Partial<RecordToWrite>) {
    const parts = { key, value, headers: headers.map(header => ({ name: header.key, value: header.value })) }
    const traits = { timestampType: 'create', transaction: null, control: null } as const
    return recordRow(0, { offset: wantedOffset, timestampMs, ...parts, ...traits }, decoding)
  }

  const byWords = { kind: 'text', in: 'any', caseSensitive: false, byWords: true, timeZone: 'Europe/Berlin' } as const

  it('in every format, for any pieces of what a row shows', async () => {
    let caseCount = 0
    let typedCount = 0
    const options = fc.record({
      in: fc.constantFrom('any', 'any', 'any', 'value', 'key', 'headers'),
      caseSensitive: fc.boolean(),
    })
    const seeds = fc.array(fc.nat(100_000), { minLength: 1, maxLength: 2 })
    const property = fc.asyncProperty(
      fc.oneof(fc.constantFrom(...formats), json),
      seeds,
      options,
      async (given, pieces, chosen) => {
        const { key, value, headers, sizeBytes } = rowOf(given.reader.decoding, given.record)
        const cells = [key?.text, value?.text, ...headers.map(it => `${it.name}=${it.value?.text ?? '∅'}`)].filter(
          Boolean,
        ) as string[]
        const labels = ['tombstone', 'no key', '∅', '15:03', '2026-11-20', String(wantedOffset), formatBytes(sizeBytes)]
        const words = pieces.map(seed =>
          seed % 5 === 0 || cells.length === 0 ? labels[seed % labels.length] : pieceOf(cells, seed),
        )
        const text = words.join(' ')
        const { typed, entered } = await search(given.reader, given.record, { ...byWords, ...chosen, text })
        caseCount += 1
        if (typed) typedCount += 1
        expect(entered || !typed, text).toBe(true)
      },
    )
    await fc.assert(property, { numRuns: 200 })
    expect(typedCount).toBeGreaterThan(caseCount / 3)
  })

  it('by the same rule, which also excludes records', async () => {
    const order = { value: utf8('{"city":"Lyon","note":"ring twice"}'), headers: [{ key: 'carrier', value: utf8('dhl') }] }
    const found = [
      'city Lyon',
      'twice ring',
      '"ring twice"',
      'carrier=dhl',
      'no key',
      '15:03:07.1',
      '2026-11-20 lyon',
      '2',
      '45 B',
    ]
    const notFound = ['city Turin', '"twice ring"', '"Lyo"', 'carrier=ups', 'tombstone', 'key', '14:03', '2026', 'aborted']
    for (const text of [...found, ...notFound]) {
      const isFound = found.includes(text)
      expect(await search(plain, order, { ...byWords, text }), text).toEqual({ typed: isFound, entered: isFound })
    }
    expect(await search(plain, {}, { ...byWords, text: 'tombstone' })).toEqual({ typed: true, entered: true })
  })
})

/** Escapes letters beyond ASCII as Python does, and slashes as PHP does. */
function withEscapes(text: string, withSlashes: boolean): string {
  const letters = text.replaceAll(/[^\0-~]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
  return withSlashes ? letters.replaceAll('/', String.raw`\/`) : letters
}

/** A text of 36 characters, whose length is a printable byte too, then the number 4711. */
function protobufWithText(): Uint8Array {
  return Uint8Array.from([0x0a, 0x24, ...utf8('550e8400-e29b-41d4-a716-446655440000'), 0x10, 0xe7, 0x24])
}

describe('a filter that fails on every record is an error with the first problem', () => {
  const decoding = automatic
  it('in a search, in an export and in browse', async () => {
    serve({ value: utf8('!') })
    const items: ScanItem[] = []
    const filter = { kind: 'javascript', expression: 'value.items.length > 0' } as const
    const request = contract['records.scan'].input.parse({ connection: 'c', topic: 't', filter })
    await scan({ client, request, decoding, signal, emit: item => items.push(item) })
    const message = expect.stringMatching(/^the filter failed on every record: Cannot read properties of /)
    expect(items.at(-1)).toMatchObject({ kind: 'done', reason: 'filter-failed', message })
    const choice = { filter: filter.expression, newest: 20 }
    await expect(browseRecords({ client, selection: selectionOf(choice), decoding, signal }, () => true)).rejects.toMatchObject({
      message,
    })
    await expect(exported(filter, decoding)).rejects.toMatchObject({ message })
    expect(readdirSync(folder)).toEqual([])
  })

  it('but only a note if it fails on some', async () => {
    serve({ value: utf8('{"items":[1]}') })
    const { notes } = await browseRecords(
      { client, selection: selectionOf({ filter: 'value.items.length' }), decoding, signal },
      () => true,
    )
    expect(notes).toEqual([expect.stringMatching(/^the filter failed on 4 records: Cannot read/)])
  })
})
