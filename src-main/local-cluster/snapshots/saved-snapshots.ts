import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { notFound } from '../../base/failures.ts'

/** The folder that has the `broker-N` folders of a snapshot. It must only be read. Throws FailureError. */
export function snapshotFolder(dataDirectory: string, name: string): string {
  const root = join(dataDirectory, 'snapshots')
  const folders = existsSync(root) ? readdirSync(root).map(id => join(root, id)) : []
  const isIt = (file: string) => existsSync(file) && (JSON.parse(readFileSync(file, 'utf8')) as { name?: string }).name === name
  const found = folders.find(folder => isIt(join(folder, 'snapshot.json')))
  if (found === undefined) throw notFound(`there is no snapshot “${name}”`)
  return found
}
