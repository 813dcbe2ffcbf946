// Runs a TypeScript program of the tests, which Node cannot import directly.
import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { projectFolder } from '../../../src-main/setup/steps.mjs'

/** Modules find the project and their fixtures relative to their own file, so in the bundle they keep their source's location. */
const keepLocations = {
  name: 'keep-locations',
  transform: (code, id) =>
    code
      .replaceAll('import.meta.dirname', JSON.stringify(dirname(id)))
      .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(id).href)),
}

/** `source` is relative to the project. Returns the exit status. */
export async function runTool(source, args, env = process.env) {
  // Below node_modules, the bundle finds the packages that it leaves out.
  const outDir = join(projectFolder, 'node_modules', '.cache', `tool-${process.pid}`)
  const { build } = await import('vite')
  await build({
    root: projectFolder,
    configFile: false,
    logLevel: 'warn',
    plugins: [keepLocations],
    build: { ssr: source, outDir, minify: false, target: 'node20', rollupOptions: { output: { entryFileNames: 'tool.js' } } },
  })
  const { status } = spawnSync(process.execPath, [join(outDir, 'tool.js'), ...args], { stdio: 'inherit', env })
  rmSync(outDir, { recursive: true, force: true })
  return status ?? 1
}
