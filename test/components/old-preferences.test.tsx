import { expect, it } from 'vitest'
import { FailureError } from '../../src-main/contract/failure.ts'
import { migratePreferences } from '../../src-renderer/app/migration/old-preferences.ts'
import { usePreferences } from '../../src-renderer/preferences/preferences.ts'
import { renderComponent } from './harness/render.tsx'

const readStored = () =>
  Object.fromEntries(Object.entries(usePreferences.getState().preferences.window).map(([key, text]) => [key, JSON.parse(text)]))

it('converts the preferences of 0.2.0, and deletes its searches only once all of them are copied', async () => {
  let isWritable = false
  const { bridge } = await renderComponent(null, {
    'saved.changeSearch'({ after }) {
      if (after?.name === 'second' && !isWritable) throw new FailureError({ code: 'REFUSED', message: 'the disk is full' })
      return null
    },
  })
  const draft = { kind: 'key', text: 'C-1', isWhole: true, caseSensitive: true }
  const saved = ['deleted', 'first', 'second'].map(name => ({ name, draft, pinnedTo: name === 'first' ? ['local orders'] : [] }))
  const window = {
    recent: JSON.stringify(['#/local/trace', '#/local/lag']),
    'scan.filters': JSON.stringify({ saved: [...saved, null], recent: [{ topic: 'local orders', draft }] }),
    'scan.searches.copied': '["deleted"]',
  }
  usePreferences.setState(({ preferences }) => ({ preferences: { ...preferences, window } }))
  await migratePreferences()
  expect(readStored()).toHaveProperty(['scan.filters'])

  isWritable = true
  await migratePreferences()
  const search = { query: 'key:C-1', caseSensitive: true }
  expect(bridge.inputs('saved.changeSearch')).toEqual(
    ['first', 'second', 'second'].map(name => ({ before: null, after: { name, ...search }, inDefaultFile: true })),
  )
  expect(readStored()).toEqual({
    recent: ['#/local/messages/all', '#/local/lag'],
    'scan.history': { pins: [{ name: 'first', topic: 'local orders' }], recent: [{ topic: 'local orders', ...search }] },
  })
})
