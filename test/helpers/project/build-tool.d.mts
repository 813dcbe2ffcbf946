import type { Plugin } from 'vite'

/** Resolves with the path of the built module. `plugins` come before the tool's own. */
export function buildTool(source: string, outDir: string, name: string, plugins?: readonly Plugin[]): Promise<string>
