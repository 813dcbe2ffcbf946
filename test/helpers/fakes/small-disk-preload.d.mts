export function measureUsedBytes(folder: string): number
