// @ts-check
/** @type {(folder: string, extension: string) => (...names: string[]) => string[]} */
const listIn =
  (folder, extension) =>
  (...names) =>
    names.map(name => `test/${folder}/${name}.${extension}`)

export const integration = listIn('integration', 'test.ts')
export const simulated = listIn('integration/simulated', 'test.ts')
export const interop = listIn('interop', 'test.ts')
export const librdkafka = listIn('interop/librdkafka', 'test.ts')
export const browser = listIn('e2e/browser', 'spec.ts')
