import { screen, waitFor } from '@testing-library/react'
import { useState } from 'react'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { DecodedPart, RecordDetail } from '../../src-main/contract/views/records.ts'
import { Inspector } from '../../src-renderer/features/inspector/inspector.tsx'
import * as partView from '../../src-renderer/features/inspector/part-view.tsx'
import * as tabControls from '../../src-renderer/widgets/controls/tabs.tsx'
import { runReplay } from '../../src-renderer/features/dead-letters/replay-runs.ts'
import { RequestedReplayDialog } from '../../src-renderer/features/dead-letters/replay-dialog.tsx'
import { RecordEditor } from '../../src-renderer/features/produce/record-editor.tsx'
import { deadLetter } from '../helpers/data/record-rows.ts'
import { foreignConnection, localConnection } from './harness/connections.ts'
import { isDisabled, press } from './harness/steps.ts'
import { listTopics } from './harness/topics.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { neverRespond } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'
import { findActiveRoute } from '../../src-renderer/navigation/tabs.ts'

const written = '{"id":"A-1","ledger":9007199254740993,"total":129.90}'
const jsonBytes = new TextEncoder().encode(written)
const json: DecodedPart = {
  decoder: 'json',
  reason: 'starts with {',
  sizeBytes: jsonBytes.length,
  text: '{\n  "id": "A-1",\n  "ledger": 9007199254740993,\n  "total": 129.90\n}',
  truncated: false,
  language: 'json',
  failure: null,
  alternatives: [],
}

const buildDetail = (value: DecodedPart | null): RecordDetail => ({
  topic: 'parts',
  partition: 0,
  offset: 0,
  timestampMs: 0,
  timestampType: 'create',
  key: null,
  value,
  headers: [],
  transaction: null,
  control: null,
  batch: {
    baseOffset: 0,
    lastOffset: 0,
    recordCount: 1,
    sizeBytes: 120,
    uncompressedBytes: null,
    magic: 2,
    compression: 'none',
    crc: 0,
    crcValid: true,
    leaderEpoch: 0,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    sequence: -1,
    isTransactional: false,
    isControl: false,
    firstTimestampMs: 0,
    maxTimestampMs: 0,
  },
})

async function renderInspector(value: DecodedPart | null, bytes = jsonBytes, state: Partial<RecordDetail> = {}) {
  const onClose = vi.fn<() => void>()
  const onStep = vi.fn<(step: number) => void>()
  const rendered = await renderComponent(
    <Inspector connection="local" topic="parts" record={{ partition: 0, offset: 0 }} onClose={onClose} onStep={onStep} />,
    {
      'records.detail': { ...buildDetail(value), ...state },
      'records.bytes': { bytes, from: 0, totalBytes: bytes.length },
      'applications.ofRecord': neverRespond,
      'schemas.watch': [],
      'decoders.watch': [],
    },
  )
  await screen.findByRole('group', { name: 'Record details' })
  return { ...rendered, onClose, onStep }
}

const expectText = (role: string, name: string, text: string) =>
  waitFor(() => expect(screen.getByRole(role, { name }).textContent).toContain(text))

it.each([
  ['Value', written],
  ['Record as JSON', `"value": ${written}`],
])('copies “%s” with the digits that were written', async (name, expected) => {
  const { user } = await renderInspector(json)
  await user.click(screen.getByRole('button', { name: 'Copy' }))
  await user.click(screen.getByRole('menuitem', { name }))
  await waitFor(async () => expect(await navigator.clipboard.readText()).toContain(expected))
})

it.each([
  [{ control: 'commit' }, /commit marker/, false],
  [{ transaction: 'aborted' }, /was aborted/, true],
] as const)('says why consumers do not receive %j', async (state, reason, offersResend) => {
  await renderInspector(json, jsonBytes, state)
  expect(screen.getByRole('tabpanel').textContent).toMatch(reason)
  expect(screen.queryByRole('button', { name: 'Edit and resend' }) !== null).toBe(offersResend)
})

it('shows the bytes if the chosen decoder fails, and returns to the automatic one', async () => {
  const { user, bridge } = await renderInspector(json)
  const failed = { ...json, text: null, failure: 'bytes are left over' }
  bridge.respond({ 'records.detail': ({ valueDecoder }) => buildDetail(valueDecoder === 'auto' ? json : failed) })
  await user.click(screen.getByRole('combobox', { name: 'Decoder for the value' }))
  await user.click(screen.getByRole('option', { name: /MessagePack/ }))
  await screen.findByText(/MessagePack cannot decode this.*bytes are left over/)
  await expectText('grid', 'Bytes of the value', '7b226964')
  await user.click(screen.getByRole('combobox', { name: 'Decoder for the value' }))
  await user.click(screen.getByRole('option', { name: /^Automatic/ }))
  await expectText('tabpanel', 'Value', '"ledger": 9007199254740993')
})

it('shows a note about a format', async () => {
  await renderInspector({ ...json, schemaNote: 'Not a date.' })
  expect(await screen.findByText('Not a date.')).toBeDefined()
})

it('accepts a typed chain of decoders', async () => {
  const { user, bridge } = await renderInspector(json)
  await user.click(screen.getByRole('combobox', { name: 'Decoder for the value' }))
  await user.paste('skip-1>text')
  await user.keyboard('{Enter}')
  await expectText('combobox', 'Decoder for the value', 'skip-1 › Text')
  expect(bridge.inputs('records.detail').at(-1)).toMatchObject({ keyDecoder: 'auto', valueDecoder: 'skip-1>text' })
})

it('shows binary data, and the selected bytes as numbers', async () => {
  const bytes = Uint8Array.of(0x7b, 0xff, 0xfe, 0x00, 0x80, 0x41, 0x0a, 0xc3, 0x28)
  const { user } = await renderInspector({ ...json, decoder: 'hex', sizeBytes: bytes.length }, bytes)
  await expectText('grid', 'Bytes of the value', '7bfffe0080410ac3')
  screen.getByRole('grid', { name: 'Bytes of the value' }).focus()
  await user.keyboard('{ArrowRight}{Shift>}{ArrowRight}{/Shift}')
  await expectText('status', 'Selected bytes', 'at 1 (0x1) · 2 bytes')
  await expectText('status', 'Selected bytes', 'int16 -2')
  await user.click(screen.getByRole('button', { name: 'Little-endian' }))
  await expectText('status', 'Selected bytes', 'uint16 65279')
  await expectText('status', 'Selected bytes', 'not UTF-8')
})

it('explains a tombstone', async () => {
  await renderInspector(null)
  await expectText('tabpanel', 'Value', 'Tombstone: the value is null')
})

it('steps to the records above and below, and closes with Escape', async () => {
  const { user, onStep, onClose } = await renderInspector(json)
  await user.click(screen.getByRole('button', { name: 'Record above' }))
  await user.click(screen.getByRole('button', { name: 'Record below' }))
  expect(onStep.mock.calls).toEqual([[-1], [1]])
  await user.keyboard('{Escape}')
  expect(onClose).toHaveBeenCalledOnce()
})

it('shows the fields in an accessible tree', async () => {
  const { user } = await renderInspector(json)
  await user.click(screen.getByRole('radio', { name: 'Tree' }))
  expect(await screen.findAllByRole('treeitem')).toHaveLength(3)
  await expectAccessible(screen.getByRole('region', { name: 'Inspector' }))
})

it('does not call broken JSON text', async () => {
  const poison = { problem: 'is not valid JSON at line 1, column 7', basis: 'Most sampled values are JSON.', charIndex: 6 }
  await renderInspector({ ...json, decoder: 'text', language: 'plaintext', text: '{"id":', poison })
  expect(screen.getByRole('combobox', { name: 'Decoder for the value' }).textContent).toBe('Invalid JSON · automatic')
})

it('finds a field of the tree in all topics, with all its digits', async () => {
  const { user } = await renderInspector(json)
  await user.click(screen.getByText('Tree'))
  screen.getByRole('tree').focus()
  await user.keyboard('{ArrowDown}{Enter}')
  await user.click(await screen.findByRole('menuitem', { name: 'Find in all topics' }))
  expect(findActiveRoute()).toMatchObject({ shown: { query: '9007199254740993' } })
})

function SteppingInspector() {
  const [offset, setOffset] = useState(0)
  const record = { partition: 0, offset }
  return (
    <Inspector
      connection="local"
      topic="parts"
      record={record}
      onClose={() => undefined}
      onStep={step => setOffset(offset + step)}
    />
  )
}

it('renders the value of the next record once, and the bar not at all', async () => {
  const { user } = await renderComponent(<SteppingInspector />, {
    'records.detail': ({ offset }) => ({ ...buildDetail({ ...json, text: `"record ${offset}"` }), offset }),
    'applications.ofRecord': neverRespond,
    'schemas.watch': [],
    'decoders.watch': [],
  })
  const step = async (offset: number) => {
    await user.click(screen.getByRole('button', { name: 'Record below' }))
    await screen.findByText(`"record ${offset}"`)
  }
  await step(1)
  const valueRenders = vi.spyOn(partView, 'PartView')
  const barRenders = vi.spyOn(tabControls, 'SubTabs')
  onTestFinished(() => void vi.restoreAllMocks())
  await step(2)
  expect(valueRenders).toHaveBeenCalledOnce()
  expect(barRenders).not.toHaveBeenCalled()
})

function renderDeadLetter(connection: string, summary = deadLetter) {
  const noPlan = {
    targets: [],
    targetIds: [],
    reasonsById: {},
    withoutHeaders: 0,
    unchecked: [],
    rejected: [],
    fingerprint: 'reviewed',
  }
  return renderComponent(
    <>
      <Inspector connection={connection} topic="parts" record={{ partition: 0, offset: 0 }} onClose={() => undefined} />
      <RequestedReplayDialog Editor={RecordEditor} />
    </>,
    {
      'records.detail': { ...buildDetail(null), deadLetter: summary },
      'applications.ofRecord': neverRespond,
      'schemas.watch': [],
      'decoders.watch': [],
      'topics.watch': [listTopics('parts', 'payments')],
      'deadLetters.sent': [{ state: 'perhaps', atMs: 0, to: 'payments', letters: [deadLetter.id] }],
      'deadLetters.plan'({ to, overwrite }) {
        if (to === null) return { ...noPlan, leftOut: { 'no-origin': 1 } }
        if (!overwrite) return { ...noPlan, leftOut: { superseded: 1 } }
        return { ...noPlan, targets: [{ topic: 'payments', letters: 1 }], leftOut: {} }
      },
      'deadLetters.send': [],
    },
    { connections: [localConnection, foreignConnection] },
  )
}

it('leads with the cause of a dead letter, and says how to replay it on a read-only connection', async () => {
  await renderDeadLetter('staging')
  await screen.findByText(/^May have been replayed to payments/)
  await expectText('region', 'Dead letter', 'UnknownCurrencyException: No such currencyFailed in billing, from payments-3 @ 682')
  screen.getByRole('button', { name: 'payments-3 @ 682' })
  await expectText('region', 'Dead letter', 'Choose “Allow changes”')
  expect([isDisabled('Replay…'), isDisabled('Edit and replay…')]).toEqual([true, true])
  expect(screen.queryByRole('button', { name: 'Edit and resend' })).toBeNull()
})

it('replays a dead letter without an origin to a chosen topic, and over a newer value only if confirmed', async () => {
  const { user, bridge } = await renderDeadLetter('local', {
    ...deadLetter,
    replayOf: '0:7:00000000',
    origin: { topic: null, partition: null, offset: null },
  })
  await press(user, 'Replay…')
  await screen.findByText(/already failed again/)
  await press(user, 'Replay to Choose a topic')
  await user.click(await screen.findByRole('option', { name: 'payments' }))
  await screen.findByText(/has a newer value for the key/)
  expect(isDisabled('Replay')).toBe(true)
  await user.click(screen.getByRole('checkbox', { name: 'Overwrite newer values' }))
  await press(user, 'Replay 1 record')
  await waitFor(() =>
    expect(bridge.inputs('deadLetters.send')).toMatchObject([
      { topic: 'parts', letters: [deadLetter.id], to: 'payments', overwrite: true, reviewed: { fingerprint: 'reviewed' } },
    ]),
  )
})

it('fails the replay of an edited record that was not sent, so that its dialog stays open', async () => {
  const { bridge } = await renderDeadLetter('local')
  const request = { connection: 'local', topic: 'parts', letters: [deadLetter.id], edited: { key: null, value: null } }
  const replaying = runReplay(request, 1).catch((error: Error) => error.message)
  await waitFor(() => bridge.end('deadLetters.send'))
  expect(await replaying).toMatch(/^The record was not sent/)
})
