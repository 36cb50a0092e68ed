// Shows one run or many on the blocks of a process. An unreadable design gets the diagram of tasks.
import { useMemo } from 'react';
import { Diagram, type DiagramProps } from '../../diagram/Diagram';
import { buildGraph } from '../../diagram/graph';
import { blockAt, read } from '../model/read';
import { partName } from '../model/taskNames';
import { Canvas } from './Canvas';
import { designOf } from './context';
import { figuresOf, positionOf, statesOf } from './states';

export default function RunCanvas(props: DiagramProps) {
  const { document: definition, overlay = {}, selected, onSelect, label = 'Diagram' } = props;
  const design = useMemo(() => {
    const process = read(definition);
    return process && designOf(process);
  }, [definition]);
  if (!design) return <Diagram {...props} />;

  const select = (id?: string) => {
    const tasks = [...buildGraph(definition).tasks.values()];
    const named = (wanted: string) => tasks.find(({ name }) => name === wanted)?.pointer;
    onSelect?.((id && (named(partName(id, 'block')) ?? named(id))) ?? null);
  };
  return (
    <Canvas
      label={label}
      design={design}
      states={statesOf(design, overlay)}
      figures={figuresOf(design, overlay)}
      run={overlay.path && { position: positionOf(design, overlay) }}
      selected={blockAt(selected ?? '', design.places)}
      onSelect={select}
    />
  );
}
