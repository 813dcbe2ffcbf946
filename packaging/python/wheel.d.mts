export function toPythonVersion(npmVersion: string): string
export function choosePlatformTag(runtime: { platform: string; isPortable: boolean }, binaries: readonly Buffer[]): string
