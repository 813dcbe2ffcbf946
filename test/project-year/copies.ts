// Copies of a project's cluster. Each must give every record its schema, and the group `billing` no record again.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { startServe } from '../helpers/app/serve-process.ts'
import { readExportedSchemas } from '../helpers/clusters/exported-cluster.ts'
import { scratchFolder } from '../helpers/system/scratch-folder.ts'
import type { Project } from './project.ts'

export interface ExpectedCopy {
  /** The schemas that the records use, by id. */
  readonly schemas: ReadonlyMap<number, string>
  readonly offset: number | undefined
}

export async function checkBundle(project: Project, { schemas, offset }: ExpectedCopy): Promise<void> {
  const bundle = join(scratchFolder(), 'shared.bundle')
  await project.run('kafka-commands', 'snapshots', 'save', 'shared', '--replace')
  await project.run('kafka-commands', 'slice', '--snapshot', 'shared', '--out', bundle)
  const colleague = await startServe({
    dataFolder: scratchFolder(),
    args: ['--no-ui', '--brokers', '1', '--registry-port', '0', '--from', bundle],
  })
  const registry = /registry=(\S+)/.exec(colleague.readyLine)?.[1]
  const client = createClient({ bootstrap: colleague.bootstrap, clientId: 'colleague' }, nodeEnv())
  try {
    for (const [id, schema] of schemas)
      expect(await (await fetch(`${registry}/schemas/ids/${id}`)).json()).toMatchObject({ schema })
    expect((await committedOffsets(client, 'billing')).find(it => it.topic === 'customers')?.offset).toBe(offset)
  } finally {
    await client.close()
    await colleague.stop()
  }
}

export async function checkExport(project: Project, { schemas }: ExpectedCopy): Promise<void> {
  const folder = join(scratchFolder(), 'kafka')
  await project.run('export', '--for', 'kafka', folder)
  expect(Object.fromEntries(readExportedSchemas(folder))).toMatchObject(Object.fromEntries(schemas))
  expect(readFileSync(join(folder, 'kafka-1', 'server.properties'), 'utf8')).toContain('offsets.retention.minutes=2147483647')
}
