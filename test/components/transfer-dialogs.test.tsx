import { screen, waitFor, within } from '@testing-library/react'
import { describe, expect, it } from 'vitest'
import { importReading } from '../../src-main/contract/calls/transfer.ts'
import type { Preview } from '../../src-main/contract/views/records.ts'
import type { ImportPreview } from '../../src-main/contract/views/transfer.ts'
import { FileExport } from '../../src-renderer/features/messages/transfer/file-export.tsx'
import { TransferState } from '../../src-renderer/features/messages/transfer/transfer-progress.tsx'
import { startTransfer, type TransferRun } from '../../src-renderer/features/messages/transfer/transfer-runs.ts'
import { ImportDialog } from '../../src-renderer/features/messages/transfer/import-dialog.tsx'
import { useAppTasks } from '../../src-renderer/tasks/app-tasks.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { type FakeBridge, failWith, neverRespond } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'

const target = { connection: 'local', topic: 'flights' }
const value = '{"flight":"F1","speed":1.50}'
const toPreview = (text: string): Preview => ({ text, truncated: false, decoder: 'text', reason: '', sizeBytes: text.length })

const buildPreview = (keyField: string | null): ImportPreview => ({
  path: 'flights.jsonl',
  sizeBytes: 60,
  reading: importReading.parse({ fields: { key: keyField, value: 'whole', headers: null, partition: null, timestamp: null } }),
  names: ['flight', 'speed'],
  unclear: 'line 1 has “flight” and “speed”, but no “value”',
  warnings: [],
  modifiedMs: 0,
  targetId: 'flights-id',
  totalRowLine: null,
  apostropheLine: null,
  problem: null,
  rows: [
    {
      line: 1,
      partition: null,
      timestampMs: null,
      key: keyField === null ? null : toPreview('F1'),
      value: toPreview(value),
      headers: [],
    },
  ],
  counts: { records: 2, nullKeys: keyField === null ? 2 : 0, nullValues: 0, isWhole: true },
})

async function renderImport(path: string, preview: ImportPreview | (() => never)) {
  const rendered = await renderComponent(<ImportDialog {...target} onClose={() => undefined} />, {
    'app.info': neverRespond,
    'transfer.preview': preview,
  })
  await rendered.user.click(screen.getByRole('combobox', { name: 'File' }))
  await rendered.user.paste(path)
  return rendered
}

it('does not import a file with an invalid line', async () => {
  const problem = 'line 3: it has 1 cell, but the table has 2 columns'
  const { user, bridge } = await renderImport('broken.csv', { ...buildPreview(null), problem })
  expect((await screen.findByRole('alert')).textContent).toContain('Line 3: it has 1 cell, but the table has 2 columns')
  const start = screen.getByRole('button', { name: 'Import' })
  expect(start.matches(':disabled, [aria-disabled=true]')).toBe(true)
  await user.keyboard('{Enter}')
  expect(bridge.inputs('transfer.import')).toEqual([])
})

it.each([
  [
    'has a problem',
    {
      ...buildPreview(null),
      problem: 'line 3 is invalid',
      failure: { code: 'BAD_INPUT', message: 'line 3 is invalid' } as const,
    },
  ],
  ['cannot be read', failWith({ code: 'BAD_INPUT', message: 'line 3 is invalid' })],
])('previews a file again that %s', async (_, blocked) => {
  const { user, bridge } = await renderImport('flights.jsonl', blocked)
  await screen.findByRole('alert')
  bridge.respond({ 'access.forgetRefusals': null, 'transfer.preview': buildPreview(null) })
  await user.click(screen.getByRole('button', { name: 'Reload file' }))
  await screen.findByRole('button', { name: 'Import 2 records' })
})

it('offers to import a mixed column as text', async () => {
  const failure = { code: 'BAD_INPUT', reason: 'MIXED_COLUMN', message: 'line 3: “12a” would turn the column into text' } as const
  const { user, bridge } = await renderImport('houses.csv', { ...buildPreview(null), problem: failure.message, failure })
  expect((await screen.findByRole('alert')).textContent).toContain('import such columns as text')
  screen.getByText('2 records: none with a key.')
  await user.click(screen.getByRole('checkbox', { name: /mixed columns/ }))
  await waitFor(() => expect(bridge.inputs('transfer.preview').at(-1)?.reading).toMatchObject({ mixedAsText: true }))
})

it('lets the user choose the notation of an ambiguous Avro file', async () => {
  const failure = { code: 'BAD_INPUT', reason: 'AMBIGUOUS_NOTATION', message: 'the value in line 1 is ambiguous' } as const
  const { user, bridge } = await renderImport('dump.jsonl', { ...buildPreview(null), problem: failure.message, failure })
  await user.click(await screen.findByRole('combobox', { name: 'Notation' }))
  await user.click(screen.getByRole('option', { name: /^Avro/ }))
  await waitFor(() => expect(bridge.inputs('transfer.preview').at(-1)?.reading).toMatchObject({ isAvroJson: true }))
})

it("does not import the app's own table until its value is chosen", async () => {
  const { user, bridge } = await renderImport('table.csv', { ...buildPreview(null), needsValueChoice: true })
  const valueSelect = await screen.findByRole('combobox', { name: 'Value' })
  await user.click(screen.getByRole('button', { name: /^Import/ }))
  expect(bridge.inputs('transfer.import')).toEqual([])
  await user.click(valueSelect)
  await user.click(screen.getByRole('option', { name: 'speed' }))
  await waitFor(() => expect(bridge.inputs('transfer.preview').at(-1)?.reading?.fields?.value).toEqual({ field: 'speed' }))
})

it('shows the invalid bytes of a file in each encoding, and previews it in the chosen one', async () => {
  const failure = { code: 'BAD_INPUT', message: 'line 2 is not valid UTF-8', invalidBytes: [0xa3, 0xf3, 0x64, 0x9f] } as const
  const { user, bridge } = await renderImport('cities.csv', failWith(failure))
  await screen.findByText(/Choose the encoding in which the text looks right/)
  bridge.respond({ 'transfer.preview': buildPreview(null) })
  await user.click(screen.getByRole('combobox', { name: 'Encoding' }))
  await user.click(within(screen.getByRole('option', { name: 'Windows-1250' })).getByText('Łódź'))
  await screen.findByRole('region', { name: 'First records' })
  expect(bridge.inputs('transfer.preview').at(-1)?.reading).toMatchObject({ encoding: 'windows-1250' })
})

it('previews a file with other fields, and imports it with the chosen key', async () => {
  const { user, bridge } = await renderImport('flights.jsonl', buildPreview(null))
  const readFirstRow = () => within(screen.getByRole('region', { name: 'First records' })).getAllByRole('row')[1]?.textContent
  await screen.findByText(/Line 1 has “flight” and “speed”, but no “value”/)
  expect(readFirstRow()).toContain(`none${value}`)
  bridge.respond({
    'transfer.preview': buildPreview('flight'),
    'transfer.import': [{ path: 'flights.jsonl', records: 2, scanned: 2, bytes: 60, recordsTotal: 2, tookMs: 1, done: true }],
  })
  await user.click(screen.getByRole('combobox', { name: 'Key' }))
  await user.click(screen.getByRole('option', { name: 'flight' }))
  await screen.findByText('2 records: all with a key.')
  expect(readFirstRow()).toContain(`F1${value}`)
  await expectAccessible(screen.getByRole('dialog'))
  const { fields } = buildPreview('flight').reading
  expect(bridge.inputs('transfer.preview').at(-1)).toMatchObject({ reading: { fields } })
  await user.click(screen.getByRole('button', { name: 'Import 2 records' }))
  await waitFor(() =>
    expect(bridge.inputs('transfer.import')).toMatchObject([
      { ...target, reading: { fields }, reviewed: { modifiedMs: 0, targetId: 'flights-id' } },
    ]),
  )
  bridge.end('transfer.import')
  await screen.findByText(/All records were acknowledged/)
})

it('does not claim that nothing was written while it resumes an import', async () => {
  const continueFrom = { partitionCount: 1, partitions: [{ partition: 0, records: 7 }] }
  const run = {
    id: 'resumed',
    phase: 'running',
    request: { kind: 'import', ...target, path: 'flights.jsonl', continueFrom },
    progress: { phase: 'checking', records: 0, scanned: 0, bytes: 9, recordsTotal: null, tookMs: 1, done: false },
    failure: null,
  } as unknown as TransferRun
  await renderComponent(<TransferState run={run} />, {})
  await screen.findByText('Checking which records of the file have been imported…')
  expect(screen.queryByText(/0 records/)).toBeNull()
})

const position = { keyless: [0], partitionCount: 1, producerId: 1, partitions: [] }

async function interruptImport(bridge: FakeBridge, topic: string): Promise<string> {
  const progress = { path: 'all.jsonl', records: 1, scanned: 1, bytes: 9, recordsTotal: 2, tookMs: 1, done: false, position }
  bridge.respond({ 'transfer.import': [progress] })
  const id = startTransfer({ kind: 'import', connection: 'local', topic, path: 'all.jsonl', format: 'jsonl' })
  const findTask = () => useAppTasks.getState().tasks.find(it => it.id === id)
  await waitFor(() => expect(findTask()?.progress).toBeTruthy())
  findTask()?.cancel()
  await waitFor(() => expect(findTask()?.phase).toBe('cancelled'))
  return id
}

it('offers the rest of an interrupted import, even if that is listed after a file was dropped', async () => {
  const dialog = <ImportDialog {...target} file={new File([], 'all.jsonl')} onClose={() => undefined} />
  const { bridge } = await renderComponent(dialog, { 'app.info': neverRespond, 'transfer.upload': neverRespond })
  await interruptImport(bridge, target.topic)
  await screen.findByRole('button', { name: 'Import the rest' })
})

it('resumes an import under its first id, until its checkpoint is outdated', async () => {
  const { user, bridge } = await renderComponent(<ImportDialog {...target} onClose={() => undefined} />, {
    'app.info': neverRespond,
  })
  const id = await interruptImport(bridge, target.topic)
  await user.click(await screen.findByRole('button', { name: 'Import the rest' }))
  await waitFor(() => expect(bridge.inputs('transfer.import')).toHaveLength(2))
  useAppTasks.getState().tasks.at(-1)?.cancel()

  bridge.respond({ 'transfer.import': failWith({ code: 'REFUSED', message: 'cannot resume', reason: 'OUTDATED_CHECKPOINT' }) })
  await user.click(await screen.findByRole('button', { name: 'Import the rest' }))
  await screen.findByText('cannot resume')
  expect(bridge.inputs('transfer.import').slice(1)).toMatchObject([{ run: id }, { run: id }])
  expect(screen.queryByRole('button', { name: 'Import the rest' })).toBeNull()
})

describe('a file of several topics', () => {
  const counts = ['flights', 'crews', 'gates'].map(topic => ({ topic, records: 2 }))
  const progress = { path: 'all.jsonl', records: 2, scanned: 2, bytes: 60, recordsTotal: 2, tookMs: 1, done: true }
  const listTargets = (inputs: readonly { topic: string; sourceTopic?: string | null | undefined }[]) =>
    inputs.map(it => `${it.sourceTopic} -> ${it.topic}`)

  it('goes into the open topic and the ticked ones, each with its own records', async () => {
    const topics = { counts, isWhole: true, selected: 'flights' }
    const { user, bridge } = await renderImport('all.jsonl', { ...buildPreview('flight'), topics })
    await screen.findByText('The file has records of 3 topics: flights, crews and gates.')
    bridge.respond({ 'transfer.import': [progress] })
    await user.click(screen.getByRole('checkbox', { name: 'Import the records of crews into crews (2)' }))
    const start = await screen.findByRole('button', { name: 'Import 4 records' })
    await expectAccessible(screen.getByRole('dialog'))
    await user.click(start)
    await waitFor(() => expect(listTargets(bridge.inputs('transfer.import'))).toEqual(['flights -> flights', 'crews -> crews']))
    await screen.findByText('Import into crews')
  })

  it('is not imported again into a topic whose import can be resumed', async () => {
    const topics = { counts, isWhole: true, selected: 'flights' }
    const { user, bridge } = await renderImport('all.jsonl', { ...buildPreview('flight'), topics })
    const id = await interruptImport(bridge, 'crews')
    await user.click(await screen.findByRole('checkbox', { name: 'Import the records of crews into crews (2)' }))
    await user.click(await screen.findByRole('button', { name: 'Import 4 records' }))
    await user.click(await screen.findByRole('button', { name: 'Import the rest' }))
    await waitFor(() =>
      expect(bridge.inputs('transfer.import').slice(1)).toMatchObject([{ topic: 'crews', run: id, continueFrom: position }]),
    )
  })

  it('is not imported until the user has chosen, if it has no records of the open topic', async () => {
    const topics = { counts: counts.slice(1), isWhole: true }
    const { user, bridge } = await renderImport('all.jsonl', { ...buildPreview('flight'), topics })
    const source = await screen.findByRole('combobox', { name: 'Records for flights' })
    await user.click(screen.getByRole('button', { name: 'Import' }))
    expect(bridge.inputs('transfer.import')).toEqual([])
    const preview = { ...buildPreview('flight'), topics: { ...topics, selected: 'gates' } }
    bridge.respond({ 'transfer.preview': preview, 'transfer.import': [progress] })
    await user.click(source)
    await user.click(screen.getByRole('option', { name: 'Records of gates' }))
    await user.click(await screen.findByRole('button', { name: 'Import 2 records' }))
    expect(bridge.inputs('transfer.preview').at(-1)).toMatchObject({ sourceTopic: 'gates' })
    await waitFor(() => expect(listTargets(bridge.inputs('transfer.import'))).toEqual(['gates -> flights']))
  })
})

it('reports an export that fails, and keeps its path for the next attempt', async () => {
  const path = '/nowhere/flights.jsonl'
  const { user } = await renderComponent(
    <FileExport request={{ ...target, start: { kind: 'oldest' } }} onClose={() => undefined}>
      {null}
    </FileExport>,
    { 'app.info': neverRespond, 'transfer.export': failWith({ code: 'BAD_INPUT', message: `${path} cannot be written` }) },
  )
  const dialog = screen.getByRole('dialog', { name: 'Export flights' })
  await expectAccessible(dialog)
  await user.clear(screen.getByRole('textbox', { name: 'File' }))
  await user.paste(path)
  await user.click(screen.getByRole('button', { name: 'Export' }))
  expect((await within(dialog).findByRole('alert')).textContent).toContain('cannot be written')
  await user.click(screen.getByRole('button', { name: 'Edit and retry' }))
  expect(screen.getByRole('textbox', { name: 'File' })).toHaveProperty('value', path)
})

it.each([
  ['a.csv', undefined, 'csv'],
  ['a.raw.jsonl', undefined, 'raw'],
  ['a.txt', undefined, 'jsonl'],
  ['a.jsonl', 'CSV', 'csv'],
  ['a.csv', 'JSON lines', 'jsonl'],
])('exports to %s with the chosen format %s as %s', async (path, choice, format) => {
  const { user, bridge } = await renderComponent(
    <FileExport request={target} onClose={() => undefined}>
      {null}
    </FileExport>,
    { 'app.info': neverRespond, 'transfer.export': neverRespond },
  )
  await user.clear(screen.getByRole('textbox', { name: 'File' }))
  await user.paste(path)
  if (choice !== undefined) {
    await user.click(screen.getByRole('combobox', { name: 'Format' }))
    await user.click(screen.getByRole('option', { name: new RegExp(`^${choice}`) }))
  }
  await user.click(screen.getByRole('button', { name: 'Export' }))
  await waitFor(() => expect(bridge.inputs('transfer.export')).toMatchObject([{ path, format }]))
})

const byTotal = { by: 'total', descending: true }

it.each([
  ['JSON lines', { format: 'jsonl', order: byTotal }],
  ['CSV', { format: 'csv', order: byTotal, columns: ['timestamp', 'total'] }],
  ['For importing', { format: 'raw' }],
])('exports %s with the order and columns that suit it', async (choice, expected) => {
  const columns = [
    { id: 'time', title: 'Time' },
    { id: 'first total', title: 'total' },
  ]
  const { user, bridge } = await renderComponent(
    <FileExport
      request={target}
      table={{ sorting: { column: 'first total', descending: true }, columns }}
      onClose={() => undefined}
    >
      {null}
    </FileExport>,
    { 'app.info': neverRespond, 'transfer.export': neverRespond },
  )
  if (expected.format === 'raw') await user.click(screen.getByRole('radio', { name: choice }))
  else {
    await user.click(screen.getByRole('combobox', { name: 'Format' }))
    await user.click(screen.getByRole('option', { name: new RegExp(`^${choice}`) }))
  }
  screen.getByText('order' in expected ? /Sorted by total, descending/ : /exact bytes/)
  await user.click(screen.getByRole('button', { name: 'Export' }))
  await waitFor(() => expect(bridge.inputs('transfer.export')).toHaveLength(1))
  const [input] = bridge.inputs('transfer.export')
  expect({ format: input?.format, order: input?.order, columns: input?.columns }).toEqual(expected)
})

it('encodes records unless the user unticks that', async () => {
  const { user, bridge } = await renderImport('flights.jsonl', { ...buildPreview(null), encodeAs: 'Avro' })
  await user.click(await screen.findByRole('checkbox', { name: 'Encode in the topic’s format', checked: true }))
  await waitFor(() => expect(bridge.inputs('transfer.preview').map(it => it.encode)).toEqual([true, false]))
  screen.getByRole('checkbox', { name: 'Encode in the topic’s format', checked: false })
})

it('imports poison records after one confirmation', async () => {
  const failure = { code: 'REFUSED', message: 'poison', rejection: { code: 'poison', canConfirm: true } } as const
  const { user, bridge } = await renderImport('flights.jsonl', { ...buildPreview(null), problem: 'poison', failure })
  const confirmation = await screen.findByRole('checkbox', { name: 'Import rejected records anyway' })
  await user.click(screen.getByRole('button', { name: 'Import' }))
  expect(bridge.inputs('transfer.import')).toEqual([])
  await user.click(confirmation)
  bridge.respond({ 'transfer.preview': buildPreview(null), 'transfer.import': [] })
  await user.click(await screen.findByRole('button', { name: 'Import 2 records' }))
  await waitFor(() => expect(bridge.inputs('transfer.import')).toMatchObject([{ isConfirmed: true }]))
})

it('names the control that resolves a missing partition', async () => {
  const rejection = { code: 'no-such-partition', canConfirm: false } as const
  const failure = { code: 'BAD_INPUT', message: 'there is no partition 5', hint: 'Choose another partition.', rejection } as const
  await renderImport('flights.jsonl', { ...buildPreview(null), problem: failure.message, failure })
  await screen.findByText(/^There is no partition 5\. Under “Partitions”, choose “By key”/)
})
