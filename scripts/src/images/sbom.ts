/** What is in an image or an npm package, as CycloneDX 1.6 (https://cyclonedx.org/docs/1.6/json). No time and no random number: the same image has the same one. */
import { basename } from 'node:path';
import type { LockedPackage } from '@radondb/binaries';
import type { NpmPackage } from './npm-packages.ts';
import type { ImageSpec } from './product.ts';

export interface SbomInput {
  readonly image: ImageSpec;
  readonly version: string;
  readonly node: { readonly version: string; readonly sha256: string };
  readonly debian: readonly LockedPackage[];
  readonly npm: readonly NpmPackage[];
}

export function sbomOf({ image, version, node, debian, npm }: SbomInput): string {
  const name = basename(image.repository);
  const components = [
    {
      ...{ type: 'application', 'bom-ref': `pkg:generic/node@${node.version}`, name: 'node' },
      ...{ version: node.version, purl: `pkg:generic/node@${node.version}` },
      // Of the executable.
      hashes: [{ alg: 'SHA-256', content: node.sha256 }],
      licenses: [{ license: { id: 'MIT' } }],
    },
    ...debian.map(debianComponent),
    ...npm.map(npmComponent),
  ];
  return render(
    { type: 'container', name, version, purl: `pkg:oci/${name}@${version}` },
    components,
  );
}

export function packageSbomOf(
  { name, version }: Pick<NpmPackage, 'name' | 'version'>,
  dependencies: readonly NpmPackage[],
): string {
  const main = { type: 'library', name, version, purl: npmPurl(name, version) };
  return render(main, dependencies.map(npmComponent));
}

function render(
  main: Readonly<Record<'type' | 'name' | 'version' | 'purl', string>>,
  components: readonly { readonly 'bom-ref': string }[],
): string {
  const document = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: {
      component: { ...main, 'bom-ref': main.purl, licenses: [{ license: { id: 'Apache-2.0' } }] },
    },
    components,
    dependencies: [{ ref: main.purl, dependsOn: components.map((it) => it['bom-ref']) }],
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

function debianComponent({ name, version, architecture, sha256 }: LockedPackage) {
  const purl = `pkg:deb/debian/${encodeURIComponent(name)}@${encodeURIComponent(version)}?arch=${architecture}`;
  // Of the package that its files were taken from.
  const hashes = [{ alg: 'SHA-256', content: sha256 }];
  return { type: 'library', 'bom-ref': purl, name, version, purl, hashes };
}

function npmPurl(name: string, version: string): string {
  return `pkg:npm/${name.replace('@', '%40')}@${version}`;
}

function npmComponent({ name, version, license, integrity }: NpmPackage) {
  const purl = npmPurl(name, version);
  const [, base64] = /^sha512-(.+)$/.exec(integrity ?? '') ?? [];
  return {
    ...{ type: 'library', 'bom-ref': purl, name, version, purl },
    ...(base64 === undefined
      ? {}
      : { hashes: [{ alg: 'SHA-512', content: Buffer.from(base64, 'base64').toString('hex') }] }),
    ...(license === null ? {} : { licenses: [licenseOf(license)] }),
  };
}

/** `(MIT OR Apache-2.0)` is an expression, `MIT` an id. */
function licenseOf(license: string): object {
  return /[ (]/.test(license) ? { expression: license } : { license: { id: license } };
}
