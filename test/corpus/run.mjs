// Runs command.ts, which Node cannot import directly: `npm run corpus -- [--record | --live] [--verbose] [NAME...]`.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { build } from 'vite'
import { projectFolder } from '../../src-main/setup/steps.mjs'

// At the same depth as test/tidy and src-main/setup, whose files find the project relative to their own folder.
const outDir = join(projectFolder, 'node_modules', '.cache')
const entryFileNames = 'brokerbench-corpus.js'
await build({
  root: projectFolder,
  configFile: false,
  logLevel: 'warn',
  build: {
    ssr: 'test/corpus/command.ts',
    outDir,
    emptyOutDir: false,
    minify: false,
    target: 'node20',
    rollupOptions: { output: { entryFileNames } },
  },
})
const result = spawnSync(process.execPath, [join(outDir, entryFileNames), ...process.argv.slice(2)], { stdio: 'inherit' })
process.exit(result.status ?? 1)
