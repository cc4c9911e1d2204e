# SPDX-License-Identifier: Apache-2.0
"""The surface of objects that touch."""

from discs import write_discs

OUTPUTS = "--objects objects.csv --map object-maps --geojson object-outlines --ring 2 --json"


def learned(seen):
    write_discs("discs", range(9), 32, 32)
    line = "fragtrain auto IMAGES=discs -o of-objects --from-scratch --independent --threads 1"
    seen.run(f"{line} --per object --minutes 0.01 --json", name="of objects")
    line = "fragtrain predict WEIGHTS=of-objects IMAGES=discs/images --group (.)"
    seen.run(f"{line} {OUTPUTS}", name="of objects")
    seen.file("fragtrain predict --objects", "objects.csv")


def given(seen):
    line = "fragtrain measure IMAGES=discs/images --masks discs/masks/{stem}.tif"
    seen.run(f"{line} --result given-objects {OUTPUTS}")
    line = "fragtrain study RESULTS=given-objects -o study-of-objects --specimen (.)"
    seen.run(f"{line} --median mean_ch0 --above ratio_ch0=1.3 --json", name="of objects")


STEPS = [learned, given]
