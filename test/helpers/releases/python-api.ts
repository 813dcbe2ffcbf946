import { join } from 'node:path'
import { run } from './programs.ts'
import type { PythonApi } from './frozen.ts'
import type { InstalledWheel } from './installed-wheel.mjs'

export async function readPythonApi({ python, env }: InstalledWheel): Promise<PythonApi> {
  return JSON.parse(await run(python, ['-B', join(import.meta.dirname, 'public_api.py')], { env })) as PythonApi
}

/** Lists what would break a program that was written against `before`. */
export function findPythonBreaks(before: PythonApi, now: PythonApi): string[] {
  const lost = before.offered.filter(line => !now.offered.includes(line)).map(line => `lost: ${line}`)
  const newlyRequired = Object.entries(before.required).flatMap(([callable, names]) =>
    (now.required[callable] ?? []).filter(name => !names.includes(name)).map(name => `required now: ${callable}(${name})`),
  )
  return [...lost, ...newlyRequired]
}
