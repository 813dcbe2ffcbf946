import { dirname, parse } from 'node:path'
import { z } from 'zod'
import { refused } from '../base/failures.ts'
import { watched, type Watched } from '../base/scheduling/watch.ts'
import type { CustomDecoderFile } from '../contract/views/app.ts'
import { readJsonFile, writeJsonFile } from './json-file.ts'
import { sharedValue } from './shared-value.ts'

export const decoderFilesName = 'decoders.json'
const decodersMax = 200

const fileSchema = z.looseObject({
  version: z.literal(1),
  decoders: z.array(z.looseObject({ name: z.string(), path: z.string() })),
})

/** The JavaScript files that the user has added as decoders. No other file is ever run as one. */
export interface DecoderFiles {
  readonly list: Watched<readonly CustomDecoderFile[]>
  /** Returns the file with the name of its decoder. A file that is already listed keeps its name. */
  add(path: string): CustomDecoderFile
  remove(name: string): void
}

export function openDecoderFiles(path: string, onProblem: (problem: string) => void): DecoderFiles {
  // Other processes may change the file too, so each change is applied to its current content.
  const sharedFile = sharedValue({
    folder: dirname(path),
    read: () => readJsonFile(path, fileSchema, { version: 1, decoders: [] }, onProblem),
    write: value => writeJsonFile(path, value),
    onUnsaved: error => onProblem(`the list of custom decoders could not be saved: ${error.message}`),
  })
  const list = watched<readonly CustomDecoderFile[]>(sharedFile.value.decoders)
  const updateList = (update: (before: readonly CustomDecoderFile[]) => readonly CustomDecoderFile[]) => {
    sharedFile.change(before => ({ ...before, decoders: update(before.decoders).map(it => ({ ...it })) }))
    list.set(sharedFile.value.decoders)
  }
  return {
    list,
    add(addedPath) {
      if (list.value.length >= decodersMax) throw refused(`there are already ${decodersMax} custom decoders, which is the limit`)
      updateList(before => withDecoderFile(before, addedPath))
      return list.value.find(it => it.path === addedPath) as CustomDecoderFile
    },
    remove: name => updateList(before => before.filter(it => it.name !== name)),
  }
}

/** Names a decoder after its file: `orders` for `orders.js`, and `orders-2` for the next file of that name. */
export function withDecoderFile(files: readonly CustomDecoderFile[], path: string): readonly CustomDecoderFile[] {
  if (files.some(it => it.path === path)) return files
  // A name must not contain `>`, which separates the steps in a chain of decoders.
  const stem = parse(path).name.replaceAll('>', '-').slice(0, 100)
  let name = stem
  for (let number = 2; files.some(it => it.name === name); number += 1) name = `${stem}-${number}`
  return [...files, { name, path }]
}

/** Parses the content of the decoders file. Throws if it is invalid. */
export const savedDecoderFiles = (text: string): readonly CustomDecoderFile[] => fileSchema.parse(JSON.parse(text)).decoders
