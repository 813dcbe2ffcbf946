import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build } from 'vite'
import type * as node from '../../../../broker-core/broker/consensus/node.ts'
import type * as ports from '../../../../broker-core/broker/consensus/ports.ts'
import type { Mutant } from './mutants.ts'

export type QuorumCode = Pick<typeof node, 'createRaftNode'> & Pick<typeof ports, 'PeerFailure'>

const consensus = join(dirname(fileURLToPath(import.meta.url)), '../../../../broker-core/broker/consensus')
const entry = '\0quorum-entry'

/**
 * The code of the quorum with one planted bug, built into a separate file. Throws unless the code to replace occurs exactly once.
 */
export async function buildMutant(mutant: Mutant): Promise<QuorumCode> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-mutant-'))
  let occurrences = 0
  try {
    await build({
      configFile: false,
      logLevel: 'error',
      build: {
        ssr: true,
        outDir: folder,
        minify: false,
        rollupOptions: { input: entry, output: { entryFileNames: 'quorum.mjs' } },
      },
      plugins: [
        {
          name: 'mutant',
          enforce: 'pre',
          resolveId: id => (id === entry ? entry : undefined),
          load(id) {
            if (id !== entry) return undefined
            const from = (file: string) => JSON.stringify(join(consensus, file))
            return `export { createRaftNode } from ${from('node.ts')}; export { PeerFailure } from ${from('ports.ts')}`
          },
          transform(code, id) {
            if (id !== join(consensus, mutant.file)) return undefined
            occurrences = code.split(mutant.find).length - 1
            return code.replace(mutant.find, () => mutant.replace)
          },
        },
      ],
    })
    if (occurrences !== 1) throw new Error(`${mutant.name}: the code to replace occurs ${occurrences} times in ${mutant.file}`)
    return (await import(pathToFileURL(join(folder, 'quorum.mjs')).href)) as QuorumCode
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
