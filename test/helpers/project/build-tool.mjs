// Builds a TypeScript file and its imports into one plain module in a temporary directory. Native packages stay where they are.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'vite'

export async function buildTool(source, outDir, name, plugins = []) {
  await build({
    configFile: false,
    logLevel: 'error',
    build: { ssr: source, outDir, minify: false, rollupOptions: { output: { entryFileNames: name } } },
    // Native codecs resolve from the project, not from the temporary directory.
    ssr: { external: true },
    plugins: [...plugins, externalFromProject()],
  })
  return join(outDir, name)
}

function externalFromProject() {
  return {
    name: 'external-from-project',
    enforce: 'pre',
    resolveId: id => (/^[./]|^node:|\0/.test(id) ? null : { id: import.meta.resolve(id), external: true }),
    // Packages that are loaded on first use are also resolved from the source file.
    transform: (code, id) =>
      code.includes('createRequire(import.meta.url)')
        ? code.replace('createRequire(import.meta.url)', `createRequire(${JSON.stringify(pathToFileURL(id).href)})`)
        : null,
  }
}

/** Imports a TypeScript file of `test/helpers`. */
export async function importHelper(run, path) {
  const file = await buildTool(join(import.meta.dirname, '..', path), mkdtempSync(join(run.scratch, 'tool-')), 'helper.mjs')
  return await import(pathToFileURL(file).href)
}
