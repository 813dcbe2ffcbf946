import { cleanup, screen } from '@testing-library/react'
import { useEffect, useState } from 'react'
import { expect, it } from 'vitest'
import { readsFromNewest } from '../../src-main/shared/fields/view-order.ts'
import { PositionMenu } from '../../src-renderer/features/messages/toolbar/position-menu.tsx'
import type { ListProps, ListState } from '../../src-renderer/features/messages/reading/list-state.ts'
import { viewFromUrlState, viewToUrlState } from '../../src-renderer/features/messages/reading/url-state.ts'
import { type MessageReading, useReading } from '../../src-renderer/features/messages/reading/use-reading.ts'
import { findActiveRoute } from '../../src-renderer/navigation/tabs.ts'
import { setPreferences } from '../../src-renderer/preferences/preferences.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { renderComponent } from './harness/render.tsx'
import { listTopics } from './harness/topics.ts'

const source = { connection: 'local', topic: 'orders' }
const topics = listTopics('orders', 'refunds')
const responses = { 'topics.watch': [{ ...topics, changed: topics.changed.map(topic => ({ ...topic, partitionCount: 3 })) }] }

let reading: MessageReading
let listState: ListState

function StatefulMenu({ initial }: { readonly initial?: Partial<ListState> }) {
  const [list, setList] = useState({ ...viewFromUrlState(undefined, undefined), ...initial })
  const changeList: ListProps['changeList'] = change =>
    setList(before => ({ ...before, ...(typeof change === 'function' ? change(before) : change) }))
  const current = useReading(source, { list, changeList })
  useEffect(() => {
    reading = current
    listState = list
  })
  return <PositionMenu reading={current} />
}

const getTrigger = () => screen.getByRole('button', { name: /^Start at/ })

it.each(['time', 'offset'])('says “Newest first” only in that order, and restores it after sorting by %s', async column => {
  const { user } = await renderComponent(<StatefulMenu initial={{ sorting: { column, descending: false } }} />, responses)
  expect(getTrigger().textContent).toBe('Newest records')
  await user.click(getTrigger())
  await user.click(screen.getByRole('button', { name: 'Newest first', pressed: false }))
  expect(getTrigger().textContent).toBe('Newest first')
})

it.each([
  [['Last hour'], 'Last hour', 'newest', 'newest'],
  [['Oldest first', 'Last hour'], 'Last hour', 'oldest', 'oldest'],
  [['Last hour', 'Oldest first'], 'Last hour', 'oldest', 'oldest'],
  [['Last hour', 'Oldest first', 'All records'], 'Oldest first', 'oldest', 'oldest'],
  [['Until=2025-06-01 14:00'], 'Until 2025-06-01 14:00:00', 'newest', 'newest'],
  [['Oldest first', 'Until=2025-06-01 14:00'], 'Until 2025-06-01 14:00:00', 'oldest', 'newest'],
  [['Until=2025-06-01 14:00', 'Oldest first'], 'Until 2025-06-01 14:00:00', 'oldest', 'oldest'],
  [['From=2025-06-01 14:00'], 'From 2025-06-01 14:00:00', 'oldest', 'oldest'],
  [['From=2025-06-01 14:00', 'Newest first'], 'From 2025-06-01 14:00:00', 'newest', 'newest'],
  [['Offset=5', 'Newest first', 'Offset=7'], 'From offset 7', 'newest', 'oldest'],
])('after %j, lists %s with the %s record on top, and opens at the %s', async (steps, range, top, opensAt) => {
  const { user } = await renderComponent(<StatefulMenu />, responses)
  for (const [name = '', text] of steps.map(step => step.split('='))) {
    await user.click(getTrigger())
    if (text === undefined) await user.click(screen.getByRole('button', { name }))
    else {
      await user.clear(screen.getByRole('textbox', { name }))
      await user.paste(text)
      await user.keyboard('{Enter}')
    }
  }
  const describeList = () => [getTrigger().textContent, reading.isNewestFirst, readsFromNewest(reading.context)]
  const expected = [range, top === 'newest', opensAt === 'newest']
  expect(describeList()).toEqual(expected)

  const fromLink = viewFromUrlState(viewToUrlState(listState, undefined), undefined)
  cleanup()
  await renderComponent(<StatefulMenu initial={fromLink} />, responses)
  expect(describeList()).toEqual(expected)
})

it('starts at a different offset in each partition, and rejects a partition that is named twice', async () => {
  const { user } = await renderComponent(<StatefulMenu />, responses)
  await user.click(getTrigger())
  await user.click(screen.getByRole('textbox', { name: 'Offset' }))
  await user.paste('0:1 0:2')
  await user.keyboard('{Enter}')
  expect(screen.getAllByRole('alert')[0]?.textContent).toContain('twice')
  await expectAccessible(screen.getByRole('dialog'))
  await user.clear(screen.getByRole('textbox', { name: 'Offset' }))
  await user.paste('0:2 1:0')
  await user.keyboard('{Enter}')
  expect([getTrigger().textContent, reading.partitions]).toEqual(['From 0:2 1:0', [0, 1]])
  await user.click(getTrigger())
  await user.click(screen.getByRole('button', { name: 'All records' }))
  expect(reading.partitions).toBeNull()
})

it.each([
  ['2:412', 'Offset', 'orders'],
  ['Cannot read partition refunds-2 at offset 412', 'Offset', 'refunds'],
  ['2025-06-01 14:00:00 ERROR Cannot read partition refunds-2 at offset 412', 'From', 'refunds'],
])('shows the record that %j names in %s, and opens it', async (text, name, topic) => {
  const { user } = await renderComponent(<StatefulMenu />, responses)
  await user.click(getTrigger())
  await user.click(screen.getByRole('textbox', { name }))
  await user.paste(text)
  await screen.findByText(`Opens ${topic}-2 @ 412`)
  await user.keyboard('{Enter}')
  expect(findActiveRoute()).toMatchObject({
    topic,
    at: { partition: 2, offset: 412 },
    shown: { partitions: [2], selected: '2:412' },
  })
})

it('shows how a typed time was understood, and keeps its time of day for a day from the calendar', async () => {
  const { user } = await renderComponent(<StatefulMenu />, responses)
  setPreferences({ timeZone: 'Europe/Berlin' })
  await user.click(getTrigger())
  await user.click(screen.getByRole('textbox', { name: 'From' }))
  await user.paste('2025-03-30 02:30')
  expect(screen.getByRole('status').textContent).toMatch(/2025-03-30 03:30:00.000 Europe\/Berlin.*moved forward/)
  await user.clear(screen.getByRole('textbox', { name: 'From' }))
  await user.paste('2025-06-01 14:00')
  await user.keyboard('{Enter}')
  expect(getTrigger().textContent).toBe('From 2025-06-01 14:00:00')
  await user.click(getTrigger())
  await user.click(screen.getByRole('button', { name: 'Calendar for From' }))
  await user.click(screen.getByLabelText('2025-06-02'))
  expect(getTrigger().textContent).toBe('From 2025-06-02 14:00:00')
})

it('applies what was typed, or says what it rejects', async () => {
  const { user } = await renderComponent(<StatefulMenu />, responses)
  setPreferences({ timeZone: 'Europe/Berlin' })
  const show = async (typed: Readonly<Record<string, string>>) => {
    if (screen.queryByRole('dialog') === null) await user.click(getTrigger())
    for (const [name, text] of Object.entries(typed)) {
      await user.clear(screen.getByRole('textbox', { name }))
      if (text !== '') await user.paste(text)
    }
    await user.click(screen.getByRole('button', { name: 'Show' }))
    return screen.queryAllByRole('alert')[0]?.textContent ?? getTrigger().textContent
  }
  const secondHour = 'From 2025-10-26 02:10:00 UTC+01:00'
  expect(await show({ From: '2025-10-26T01:10:00Z' })).toBe(secondHour)
  expect(await show({})).toBe(secondHour)
  expect(await show({ Offset: '9:5' })).toContain('orders has only 3 partitions, so there is no partition 9')
  expect(await show({ Offset: 'invoices-1@5' })).toContain('this cluster has no topic invoices')
  expect(await show({ Offset: '', From: '2025-06-01 14:00:00 ERROR invoices-1@5' })).toContain('has no topic invoices')
  expect(await show({ From: '', Offset: '0:5, 1:7' })).toBe('From 0:5 1:7')
  expect(await show({ Offset: '10..19' })).toBe('Offsets 0:10..19 1:10..19')
  expect(await show({ Offset: '39' })).toBe('From offset 39')
  expect(await show({ Offset: '40', From: '14:00' })).toBe('Enter times or an offset, not both')
  expect(await show({ Offset: '39', From: '2025-06-01' })).toBe('From 2025-06-01 00:00:00')
})
