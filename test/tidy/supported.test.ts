import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { knownApis } from '../../broker-core/kafka/protocol/registry.ts'
import { createBrokerRequester } from '../helpers/clients/broker-requests.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { projectFolder } from '../helpers/project/source-files.ts'

const page = readFileSync(join(projectFolder, 'docs', 'reference', 'supported.md'), 'utf8')

/** The cells of each row between `<!-- name -->` and `<!-- /name -->`, without the two header lines. */
function tableOf(name: string): string[][] {
  const text = new RegExp(`<!-- ${name} -->([\\s\\S]*)<!-- /${name} -->`).exec(page)?.[1] ?? ''
  const rows = text.split('\n').filter(line => line.startsWith('|'))
  return rows.slice(2).map(row =>
    row
      .slice(1, -1)
      .split('|')
      .map(cell => cell.trim()),
  )
}

/** The keys of the APIs in the lists of handlers, as a broker and a controller advertise them. */
async function servedKeys(): Promise<ReadonlySet<number>> {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const talk = createBrokerRequester()
  onTestFinished(() => talk.close())
  const request = { ...apiVersions.request.zero, clientSoftwareName: 'a', clientSoftwareVersion: '1' }
  const ports = [cluster.bootstrap[0]?.port ?? 0, cluster.broker(1)?.controllerPort ?? 0]
  const answers = await Promise.all(ports.map(port => talk.call(port, apiVersions, request)))
  return new Set(answers.flatMap(({ apiKeys }) => apiKeys.map(({ apiKey }) => apiKey)))
}

function versionsOf({ latestVersionUnstable, versions: [min, max] }: (typeof knownApis)[number]): string {
  const last = latestVersionUnstable === true ? max - 1 : max
  return min === last ? `${min}` : `${min}–${last}`
}

it('docs/reference/supported.md lists every API: those that are served with their versions, and the others with the reason', async () => {
  const served = await servedKeys()
  const rows = knownApis.filter(api => served.has(api.key)).map(api => `${api.key} ${api.name} ${versionsOf(api)}`)
  expect(tableOf('apis').map(([key, name, versions]) => `${key} ${name} ${versions}`)).toEqual(rows)
  const missing = knownApis.filter(api => !served.has(api.key)).map(api => `${api.key} ${api.name}`)
  expect(tableOf('gaps').map(([key, name]) => `${key} ${name}`)).toEqual(missing)
  expect(tableOf('gaps').filter(([, , reason]) => (reason ?? '') === '')).toEqual([])
})
