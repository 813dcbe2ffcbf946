import { act, fireEvent, screen, waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import { ProducePage } from '../../src-renderer/features/produce/produce-page.tsx'
import { failWith, type Responses } from './harness/fake-bridge.ts'
import { countNodes, listNames } from './harness/large-lists.ts'
import { renderComponent } from './harness/render.tsx'
import { choose, expectText, fill, isDisabled, press, readField } from './harness/steps.ts'
import { describeTopic, listTopics } from './harness/topics.ts'
import { openInProduce } from '../../src-renderer/common/records/produce-draft.ts'
import { findTab } from '../../src-renderer/navigation/tab-layout.ts'
import {
  activateTab,
  closeTabs,
  duplicateTab,
  reopenTab,
  openInNewTab,
  toScope,
  useCloseRequest,
  useTabs,
} from '../../src-renderer/navigation/tabs.ts'
import { filterState, TabScopeContext, useTabStates } from '../../src-renderer/tab-state/tab-state.ts'
import { emptyProduceForm } from '../../src-renderer/features/produce/produce-form.ts'

const route = { kind: 'produce', connection: 'local', topic: 'orders' } as const
const original = { connection: 'local', topic: 'orders', partition: 0, offset: 7 }
const readActiveId = () => useTabs.getState().activeId ?? ''
const readSavedState = () => JSON.stringify(filterState(useTabStates.getState()[readActiveId()], entry => entry.isSaved))
const expectValue = (text: string) => waitFor(() => expect(readField('Value')).toBe(text))

/** Unmounts the page whenever another tab becomes active. */
function ActivePage() {
  const tab = useTabs(layout => findTab(layout, layout.activeId))
  if (tab?.history.route.kind !== 'produce') return null
  const { topic } = tab.history.route
  return (
    <TabScopeContext key={`${tab.id} ${topic}`} value={toScope(tab.id, tab.history)}>
      <ProducePage connection="local" topic={topic} />
    </TabScopeContext>
  )
}

async function renderPage(responses: Responses = {}) {
  openInNewTab(route)
  const rendered = await renderComponent(<ActivePage />, {
    'deadLetters.findOpen': [],
    'drafts.read': null,
    'drafts.write': null,
    'saved.watch': [],
    'topics.watch': [listTopics('orders', 'refunds')],
    'topics.detail': describeTopic('orders', 3),
    // The form then starts empty, instead of as a copy of the newest record.
    'records.open': failWith({ code: 'NOT_FOUND', message: 'no records' }),
    'records.topicSchemas': null,
    'records.usualTypes': { records: 0, fields: [] },
    'registry.subject': { subject: 'orders-value', versions: [], level: null, registryLevel: null },
    'records.checkWrite': { problem: null, warnings: [] },
    'records.produce': { topic: 'orders', partition: 2, offset: 41, timestampMs: 1, latencyMs: 3 },
    ...responses,
  })
  await screen.findByText('Send record')
  return rendered
}

it('finds a mistake in a value before it is sent', async () => {
  const { user } = await renderPage()
  await choose(user, 'Encoding of the value', /^JSON/)
  await fill(user, 'Value', '{"total": 1,}')
  await expectText('alert', 'Not JSON')
  expect(isDisabled('Send record')).toBe(true)
  await fill(user, 'Value', '{"total": 1}')
  expect(isDisabled('Send record')).toBe(false)
})

it('sends bytes in hex, a tombstone, and a record without a key', async () => {
  const { bridge, user } = await renderPage()
  await fill(user, 'Key', 'A-1')
  await choose(user, 'Encoding of the value', /^Hex/)
  await fill(user, 'Value', '7b ff fe 00')
  await press(user, 'Send record')
  await expectText('list', 'partition 2 · offset 41 ', 'Sent records')
  await user.click(screen.getByLabelText('Tombstone'))
  await press(user, 'Send record')
  await expectText('list', 'A-1 → null', 'Sent records')
  await user.click(screen.getByLabelText('Null key'))
  await press(user, 'Send record')
  await expectText('list', 'null → null', 'Sent records')
  expect(bridge.inputs('records.produce')).toMatchObject([
    { key: { text: 'A-1' }, value: { encoding: 'hex', text: '7b ff fe 00' } },
    { key: { text: 'A-1' }, value: null },
    { key: null, value: null },
  ])
})

it('names the partitioner of the topic, and uses it for one record and for many', async () => {
  const partitioning = { partitioner: 'crc32', isProven: true, partition: 1, note: 'Keys are partitioned with CRC32.' } as const
  const { bridge, user } = await renderPage({
    'records.checkWrite': { problem: null, warnings: [], partitioning },
    'records.previewTemplate': [],
    'records.produceMany': [],
  })
  await fill(user, 'Key', 'A-1')
  await screen.findByText('Goes to partition 1')
  await press(user, 'Send record')
  await waitFor(() => expect(bridge.inputs('records.produce')).toMatchObject([{ partitioner: 'auto' }]))
  await user.click(screen.getByText('Many records'))
  await screen.findByText(partitioning.note)
  await press(user, 'Send records')
  await waitFor(() => expect(bridge.inputs('records.produceMany')).toMatchObject([{ partitioner: 'crc32' }]))
})

it('mentions placeholders until the record has some', async () => {
  const { user } = await renderPage()
  await screen.findByText(/^Placeholders such as/)
  await press(user, 'All placeholders')
  await screen.findByText('{{random FROM TO}}')
  await fill(user, 'Key', '{{uuid}}')
  await screen.findByLabelText('Fill in placeholders at each send')
})

it('shows the Kafka error of a rejected record', async () => {
  const failure = { code: 'BROKER', kafkaError: 'MESSAGE_TOO_LARGE', message: 'the record is too large' } as const
  const { user } = await renderPage({ 'records.produce': failWith(failure) })
  await fill(user, 'Value', 'large')
  await press(user, 'Send record')
  await expectText('list', /Not sent.*MESSAGE_TOO_LARGE/, 'Sent records')
  await screen.findByText('0 records, 1 failed')
  await screen.findByText('Sending failed.')
  await fill(user, 'Value', 'small')
  expect(screen.queryByText('Sending failed.')).toBeNull()
})

it('generates many values from the subject of the topic, after a preview', async () => {
  const { bridge, user } = await renderPage({
    'records.topicSchemas': { key: null, value: { subject: 'orders-value' } } as never,
    'records.sample': '{"id": 1}',
    'records.previewTemplate': [],
    'records.previewGenerated': ['{"id":71}', '{"id":72}', '{"id":73}'],
    'records.produceMany': failWith({ code: 'BAD_INPUT', message: 'not sent' }),
    'registry.messages': [],
    'registry.subjects': failWith({ code: 'NOT_FOUND', message: 'no subjects' }),
  })
  await user.click(screen.getByText('Many records'))
  expect(screen.queryByLabelText('Generate keys from the schema')).toBeNull()
  await user.click(await screen.findByLabelText('Generate values from the schema'))
  await expectText('list', '{"id":72}', 'First records')
  await press(user, 'Send records')
  expect(bridge.inputs('records.produceMany')).toMatchObject([
    { generate: ['value'], value: { encoding: 'registry', subject: 'orders-value' } },
  ])
})

it('sends a value that does not fit the topic after one confirmation', async () => {
  const warnings = [{ part: 'value', text: 'The value is plain JSON.' }] as const
  const { bridge, user } = await renderPage({ 'records.checkWrite': { problem: null, warnings } })
  await fill(user, 'Value', '{"total": 1}')
  await screen.findByText('The value is plain JSON.')
  await press(user, 'Send anyway')
  await expectText('list', 'partition 2 · offset 41 ', 'Sent records')
  expect(bridge.inputs('records.produce')).toMatchObject([{ isConfirmed: true }])
})

it('says that JSON will be encoded, and can send it unencoded', async () => {
  const { bridge, user } = await renderPage({ 'records.checkWrite': { problem: null, warnings: [], encodedAs: 'Avro' } })
  await fill(user, 'Value', '{"total": 1}')
  await screen.findByText('The record will be encoded as Avro.')
  await press(user, 'Send record')
  await expectText('list', 'partition 2 · offset 41 ', 'Sent records')
  await press(user, 'Send unencoded')
  await waitFor(() => expect(bridge.inputs('records.produce')).toMatchObject([{ isConfirmed: false }, { encode: false }]))
})

it('sends one record for a double click', async () => {
  const { bridge, user } = await renderPage()
  await fill(user, 'Value', 'once')
  await press(user, 'Send record')
  await expectText('list', 'partition 2 · offset 41 ', 'Sent records')
  fireEvent.click(screen.getByText('Send record'), { detail: 2 })
  await fill(user, 'Value', 'later')
  expect(bridge.inputs('records.produce')).toHaveLength(1)
})

it('offers the Protobuf messages of the chosen version', async () => {
  const versions = [1, 2].map(version => ({ version, isDeleted: false }))
  const { user } = await renderPage({
    'registry.subjects': ['orders-value'],
    'registry.subject': { subject: 'orders-value', versions, level: null, registryLevel: null } as never,
    'registry.messages': ({ version }) => (version === 1 ? ['s.Ship', 's.Item'] : ['s.First', 's.Ship', 's.Item']),
    'records.sample': failWith({ code: 'NOT_FOUND', message: 'no sample' }),
  })
  await choose(user, 'Encoding of the value', /Registry/i)
  await expectText('combobox', 's.First', /^Message/)
  await choose(user, /version/i, /Version 1/)
  await expectText('combobox', 's.Ship', /^Message/)
})

it('can send text unencoded after the chosen schema has rejected it', async () => {
  const { bridge, user } = await renderPage({
    'registry.subjects': ['orders-value'],
    'registry.messages': [],
    'records.sample': failWith({ code: 'NOT_FOUND', message: 'no sample' }),
    'records.produce': failWith({ code: 'BAD_INPUT', message: 'total is missing' }),
  })
  await choose(user, 'Encoding of the value', /Registry/i)
  await fill(user, 'Value', '{}')
  await press(user, 'Send record')
  await user.click(await screen.findByText('Send unencoded'))
  await waitFor(() =>
    expect(bridge.inputs('records.produce')).toMatchObject([
      { value: { encoding: 'registry' } },
      { value: { encoding: 'text', text: '{}' }, encode: false },
    ]),
  )
})

it('offers to confirm a run in which a later record was rejected', async () => {
  const rejection = { code: 'poison', canConfirm: true } as const
  const { bridge, user } = await renderPage({
    'records.previewTemplate': [],
    'records.produceMany': failWith({ code: 'BAD_INPUT', message: 'the record number 7 cannot be written', rejection }),
  })
  await user.click(screen.getByText('Many records'))
  await press(user, 'Send records')
  await user.click(await screen.findByText('Send anyway'))
  await waitFor(() => expect(bridge.inputs('records.produceMany')).toMatchObject([{ isConfirmed: false }, { isConfirmed: true }]))
})

it('shows a note about a format, and sends without a confirmation', async () => {
  const { user } = await renderPage({ 'records.checkWrite': { problem: null, warnings: [], schemaNote: 'Not a date.' } })
  await fill(user, 'Value', 'soon')
  await screen.findByText(/Not a date/)
  await press(user, 'Send record')
  await expectText('list', 'partition 2 · offset 41 ', 'Sent records')
})

it('drops the problem of a short value once the value is too long to be checked while typing', async () => {
  const { user } = await renderPage({ 'records.checkWrite': { problem: 'The value is not an order.', warnings: [] } })
  await fill(user, 'Value', 'short')
  await screen.findAllByText('The value is not an order.')
  expect(isDisabled('Send record')).toBe(true)
  await fill(user, 'Value', 'x'.repeat(300_000))
  expect(isDisabled('Send record')).toBe(false)
})

it('offers 10,000 subjects and partitions without rendering or loading them all', async () => {
  const { bridge, user } = await renderPage({
    'registry.subjects': listNames('events'),
    'registry.messages': [],
    'records.sample': failWith({ code: 'NOT_FOUND', message: 'no sample' }),
    'topics.detail': describeTopic('orders', 10_000),
  })
  await choose(user, 'Encoding of the value', /registry/i)
  await user.click(await screen.findByRole('combobox', { name: /^Subject/ }))
  expect(countNodes()).toBeLessThan(600)
  await user.keyboard('9999{Enter}')
  await expectText('combobox', 'events-9999', /^Subject/)
  expect(bridge.inputs('registry.subject').filter(({ subject }) => subject.startsWith('events'))).toMatchObject([
    { subject: 'events-9999' },
  ])
  await user.click(screen.getByRole('combobox', { name: 'Partition' }))
  await user.keyboard('{End}{Enter}')
  await expectText('combobox', '9999', 'Partition')
})

it('keeps a form in each tab, and asks before closing one that is no longer the stored draft', async () => {
  const { bridge, user } = await renderPage()
  const firstId = readActiveId()
  await fill(user, 'Value', 'first')
  expect(readSavedState()).toContain('first')
  act(() => openInNewTab(route))
  await fill(user, 'Value', 'second')
  act(() => closeTabs([readActiveId()]))
  await expectValue('first')
  await waitFor(() => expect(bridge.inputs('drafts.write').at(-1)?.draft).toContain('second'))
  act(() => closeTabs([firstId]))
  expect(useCloseRequest.getState().ids).toEqual([firstId])
})

it('opens a record to resend without replacing typed work, and saves it only once it is edited', async () => {
  const { user } = await renderPage()
  const firstId = readActiveId()
  const resend = (text: string) =>
    act(() => openInProduce(original, { partition: 0, key: null, value: { encoding: 'text', text }, headers: [] }))
  resend('private')
  await expectValue('private')
  expect(readSavedState()).not.toContain('private')
  await fill(user, 'Key', 'typed')
  expect(readSavedState()).toContain('typed')
  resend('another')
  await expectValue('another')
  expect(useTabs.getState().tabs).toHaveLength(2)
  act(() => activateTab(firstId))
  expect([readField('Key'), readField('Value')]).toEqual(['typed', 'private'])
})

it('resends to another topic with the edits, but not to the original partition', async () => {
  const { bridge, user } = await renderPage()
  act(() => openInProduce(original, { partition: 2, key: { encoding: 'text', text: 'k' }, value: null, headers: [] }))
  await press(user, 'Add header')
  await fill(user, 'Header 1 name', 'edited')
  await press(user, 'Resend to orders')
  await user.click(await screen.findByRole('option', { name: 'refunds' }))
  await screen.findByRole('button', { name: 'Resend to refunds' })
  await press(user, 'Send record')
  await waitFor(() =>
    expect(bridge.inputs('records.produce')).toMatchObject([
      { topic: 'refunds', partition: null, key: { text: 'k' }, value: null, headers: [{ name: 'edited' }] },
    ]),
  )
  expect(useTabs.getState().tabs).toHaveLength(1)
})

it('says that the dead letter of a resent record is open, and closes it once the record is sent', async () => {
  const open = [{ topic: 'orders.DLT', partition: 0, offset: 3, id: '0:3:00000000' }]
  const { bridge, user } = await renderPage({
    'deadLetters.findOpen': () => [...open],
    'deadLetters.close': () => {
      open.pop()
      return null
    },
  })
  act(() => openInProduce(original, { partition: 0, key: null, value: { encoding: 'text', text: 'corrected' }, headers: [] }))
  await screen.findByText(/dead letter is still open: orders.DLT-0 @ 3/)
  expect(isDisabled('Close dead letter')).toBe(true)
  await press(user, 'Send record')
  await waitFor(() => expect(isDisabled('Close dead letter')).toBe(false))
  await press(user, 'Close dead letter')
  await waitFor(() => expect(screen.queryByText(/still open/)).toBeNull())
  expect(bridge.inputs('deadLetters.close')).toMatchObject([
    { topic: 'orders.DLT', letter: '0:3:00000000', resent: { offset: 41 } },
  ])
})

it('restores the draft of an earlier release', async () => {
  await renderPage({
    'drafts.read': JSON.stringify({ ...emptyProduceForm, value: { ...emptyProduceForm.value, text: 'stored' } }),
  })
  await expectValue('stored')

  // Neither that draft nor another record may pass for the record to resend.
  act(() => openInProduce(original, { partition: 0, key: null, value: { encoding: 'text', text: 'chosen' }, headers: [] }))
  await expectValue('chosen')
  act(() => duplicateTab(readActiveId()))
  await expectValue('chosen')
  act(() => closeTabs([readActiveId()]))
  act(reopenTab)
  await expectValue('')
})

it('sends once for Ctrl+Enter in any field', async () => {
  const { bridge, user } = await renderPage({ 'records.previewTemplate': [], 'records.produceMany': [] })
  await press(user, 'Add header')
  await fill(user, 'Header 1 name', 'trace')
  for (const [index, label] of ['Key', 'Header 1 value', 'Value', 'Encoding of the value', 'Tombstone', 'Timestamp'].entries()) {
    screen.getByLabelText(label).focus()
    await user.keyboard('{Control>}{Enter}{/Control}')
    await waitFor(() => expect(bridge.inputs('records.produce')).toHaveLength(index + 1))
  }
  await user.click(screen.getByText('Many records'))
  await fill(user, 'Records', '7')
  await user.keyboard('{Control>}{Enter}{Enter}{/Control}')
  await screen.findByText('Stop')
  expect(bridge.inputs('records.produceMany')).toMatchObject([{ count: 7 }])
  expect(bridge.inputs('records.produce')).toHaveLength(6)
})

it('leaves out the trace headers of a resent record with one click', async () => {
  const { bridge, user } = await renderPage()
  const value = { encoding: 'text', text: 'v' } as const
  const headers = ['traceparent', 'tenant', 'X-B3-TraceId'].map(name => ({ name, value }))
  act(() => openInProduce(original, { partition: null, key: null, value, headers }))
  await user.click(await screen.findByRole('button', { name: 'Remove trace headers' }))
  expect(screen.queryByText('Remove trace headers')).toBeNull()
  await press(user, 'Send record')
  await waitFor(() => expect(bridge.inputs('records.produce')).toMatchObject([{ headers: [{ name: 'tenant' }] }]))
})
