import { screen } from '@testing-library/react'
import { useState } from 'react'
import { expect, it } from 'vitest'
import { PositionMenu } from '../../src-renderer/features/messages/toolbar/position-menu.tsx'
import { initialChoice } from '../../src-renderer/features/messages/toolbar/start-choice.ts'
import { findActiveRoute } from '../../src-renderer/navigation/tabs.ts'
import { setPreferences } from '../../src-renderer/preferences/preferences.ts'
import type { Sorting } from '../../src-renderer/widgets/table/sort-and-filter.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { renderComponent } from './harness/render.tsx'
import { listTopics } from './harness/topics.ts'

const source = { connection: 'local', topic: 'orders' }
const topics = listTopics('orders', 'refunds')
const responses = { 'topics.watch': [{ ...topics, changed: topics.changed.map(topic => ({ ...topic, partitionCount: 3 })) }] }

function StatefulMenu({ initialSorting = null }: { readonly initialSorting?: Sorting | null }) {
  const [choice, setChoice] = useState(initialChoice(undefined))
  const [sorting, setSorting] = useState(initialSorting)
  return <PositionMenu offsetSource={source} choice={choice} onChoose={setChoice} sorting={sorting} onSort={setSorting} />
}

const getTrigger = () => screen.getByRole('button', { name: /^Start at/ })

it.each(['time', 'offset'])('says “Newest first” only in that order, and restores it after sorting by %s', async column => {
  const { user } = await renderComponent(<StatefulMenu initialSorting={{ column, descending: false }} />, responses)
  expect(getTrigger().textContent).toBe('Newest records')
  await user.click(getTrigger())
  await user.click(screen.getByRole('button', { name: 'Newest first', pressed: false }))
  expect(getTrigger().textContent).toBe('Newest first')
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
  expect(getTrigger().textContent).toBe('From 0:2 1:0')
})

it.each([
  ['2:412', 'orders'],
  ['Cannot read partition refunds-2 at offset 412', 'refunds'],
])('shows the record that %j names, and opens it', async (text, topic) => {
  const { user } = await renderComponent(<StatefulMenu />, responses)
  await user.click(getTrigger())
  await user.click(screen.getByRole('textbox', { name: 'Offset' }))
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
  expect(await show({ Offset: '9:5' })).toBe('orders has only 3 partitions, so there is no partition 9')
  expect(await show({ Offset: 'invoices-1@5' })).toBe('this cluster has no topic invoices')
  expect(await show({ Offset: '0:5, 1:7' })).toBe('From 0:5 1:7')
  expect(await show({ Offset: '10..19' })).toBe('Offsets 0:10..19 1:10..19 2:10..19')
  expect(await show({ Offset: '39' })).toBe('From offset 39')
  expect(await show({ Offset: '40', From: '14:00' })).toBe('Enter times or an offset, not both')
  expect(await show({ Offset: '39', From: '2025-06-01' })).toBe('From 2025-06-01 00:00:00')
})
