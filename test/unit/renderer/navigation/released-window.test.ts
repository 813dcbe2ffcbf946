import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { assert, expect, it } from 'vitest'
import { openSettings } from '../../../../src-main/settings/settings.ts'
import { locateWorkspace, WindowFile } from '../../../../src-main/settings/workspace-files.ts'
import { parseClusterLink } from '../../../../src-main/shared/cluster-link.ts'
import { parseLegacyTabs } from '../../../../src-renderer/app/migration/old-tabs.ts'
import { parseWindow, serializeWindow } from '../../../../src-renderer/app/tabs/saved-window.ts'
import { routeFromLink } from '../../../../src-renderer/navigation/link-route.ts'
import { copyReleasedAppFiles } from '../../../helpers/releases/released-app-files.ts'

it.each([
  ['0.5.0', 'the local cluster', undefined],
  ['0.5.0', 'an opened cluster', { bootstrap: ['kafka.invalid:9092'] }],
  ['0.6.0', 'tabs with several topics', undefined],
  ['0.7.0', 'a live search and a draft', undefined],
])('loses nothing of the window that %s saved for %s', async (version, _, opened) => {
  const file = new WindowFile(locateWorkspace(copyReleasedAppFiles(version), opened), 1)
  await file.load(problem => expect.fail(problem))
  assert(file.text !== null)
  const { layout, states, isDamaged, ...origin } = parseWindow(file.text)
  expect(isDamaged).toBe(false)
  expect(JSON.parse(serializeWindow({ layout, states }, origin).text)).toMatchObject(JSON.parse(file.text) as object)
})

it('restores the tabs that 0.3.0 saved in tabs.json', () => {
  const settings = openSettings(join(copyReleasedAppFiles('0.3.0'), 'settings.json'), problem => expect.fail(problem))
  const { tabs, activeId } = parseLegacyTabs(settings.preferences().window['tabs'] ?? '')
  expect(tabs.map(({ history }) => history.route)).toMatchObject([
    { kind: 'overview' },
    { kind: 'topic', topic: 'customers' },
    { kind: 'groups' },
  ])
  expect(activeId).toBe(tabs[2]?.id)
})

it('opens the same cluster and page for the links that 0.6.0 copied', () => {
  const text = readFileSync(join(copyReleasedAppFiles('0.6.0'), 'links.json'), 'utf8')
  for (const { url, ...expected } of JSON.parse(text) as { url: string }[]) {
    const link = parseClusterLink(url)
    assert(link !== undefined && 'page' in link, url)
    expect({ cluster: link, route: routeFromLink(link, 'local') }).toMatchObject(expected)
  }
})
